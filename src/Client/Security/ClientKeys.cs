using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Security;

/// <summary>Chooses the client certificate from a keystore that has several. As in Java, it takes the first one that
/// was issued by an authority which the broker names in the handshake. Thread-safe.</summary>
/// <param name="ranked">The best key first. It is used if the broker names no authority of any key.</param>
internal sealed class ClientKeys(IReadOnlyList<TlsIdentity> ranked)
{
    private volatile TlsIdentity? _pinned;

    public IReadOnlyList<TlsIdentity> Ranked => ranked;

    /// <summary>The key for all further connections, set when a broker has asked for a key that has intermediate
    /// certificates. .NET sends the intermediates only for a key that is chosen before the handshake.</summary>
    public TlsIdentity? Pinned => _pinned;

    /// <summary>Returns the certificate for a broker that names these authorities. Returns null if the key is now
    /// <see cref="Pinned"/>, and needs a new connection.</summary>
    public X509Certificate2? Choose(string[] authorities)
    {
        TlsIdentity chosen = ranked.FirstOrDefault(
            key => key.Path().Exists(one => authorities.Contains(one.Issuer, StringComparer.OrdinalIgnoreCase)),
            ranked[0]);
        if (chosen.Path().Count == 1)
        {
            return chosen.Certificate;
        }

        _pinned = chosen;
        return null;
    }
}
