using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Sources;

/// <summary>The connections of this node to the source of one mirror, with its login. Thread-safe.</summary>
/// <remarks>The mirror overwrites the records of a response in place.</remarks>
internal interface IMirrorSource : ITransport, IDisposable
{
    /// <summary>Returns the cause of the last failure of a connection to an address, without secrets, or null.
    /// </summary>
    string? ErrorOf(PeerEndpoint target);
}
