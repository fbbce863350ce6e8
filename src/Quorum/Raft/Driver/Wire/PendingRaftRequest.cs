using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>An incoming request that waits for its response.</summary>
internal sealed record PendingRaftRequest(
    IApiMessage Request, short Version, Action<IApiMessage, IDisposable?> Respond);
