using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>The user names that a SCRAM login can carry (RFC 5802). They are UTF-8, and are not normalized.</summary>
public static class ScramName
{
    /// <summary>The size of the largest SCRAM message that a node accepts.</summary>
    public const int MaxMessageBytes = 8192;

    // The first message also needs room for its header and the client's nonce.
    private const int MaxBytes = MaxMessageBytes - 64;

    public static string Escape(string name) => name.Replace("=", "=3D").Replace(",", "=2C");

    /// <summary>Returns the reason why a user of this name could never log in, or null.</summary>
    public static string? Check(string name) =>
        name.Contains('\0') || Encoding.UTF8.GetByteCount(Escape(name)) > MaxBytes
            ? $"A SCRAM login cannot carry a user name with a NUL character, or of more than {MaxBytes} bytes"
            : null;
}
