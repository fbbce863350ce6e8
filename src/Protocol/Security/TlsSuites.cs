using System.Net.Security;
using System.Security.Authentication;

namespace KRaftSharp.Protocol.Security;

/// <summary>The rule between <c>ssl.cipher.suites</c> and <c>ssl.enabled.protocols</c>.</summary>
public static class TlsSuites
{
    /// <summary>The error for a list that leaves no protocol.</summary>
    public const string NoneUsable = "no suite that the system's TLS library knows belongs to a protocol of "
        + "ssl.enabled.protocols; add TLS_AES_256_GCM_SHA384 for TLSv1.3, or a TLS_ECDHE suite for TLSv1.2";

    /// <summary>Turns off each protocol that has no cipher suite in the list, as Java does. If such a protocol stayed
    /// on, .NET would fail every handshake. Returns null if no protocol is left.</summary>
    /// <param name="protocols">None for the system's choice.</param>
    public static SslProtocols? Narrow(SslProtocols protocols, CipherSuitesPolicy? suites)
    {
        if (suites is null || OperatingSystem.IsWindows())
        {
            return protocols;
        }

        SslProtocols usable = suites.AllowedCipherSuites.Aggregate(SslProtocols.None, static (all, suite) =>
            all | (IsOfTls13(suite) ? SslProtocols.Tls13 : SslProtocols.Tls12));
        if (protocols == SslProtocols.None && usable.HasFlag(SslProtocols.Tls13))
        {
            return protocols;
        }

        usable &= protocols == SslProtocols.None ? usable : protocols;
        return usable == SslProtocols.None ? null : usable;
    }

    private static bool IsOfTls13(TlsCipherSuite suite) => (int)suite >> 8 == 0x13;
}
