using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>SASL/PLAIN (RFC 4616).</summary>
public sealed class PlainClient(string user, string password) : ISaslClient
{
    public string Mechanism => MechanismNames.Plain;

    public ValueTask<byte[]> BeginAsync(CancellationToken cancellation) =>
        new(Encoding.UTF8.GetBytes($"\0{user}\0{password}"));

    public byte[]? Continue(ReadOnlySpan<byte> challenge) => null;
}
