using KRaftSharp.Log;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Messages;

/// <summary>An event that the driver passes to the replica.</summary>
internal abstract record RaftInput
{
    private RaftInput()
    {
    }

    /// <summary>The first input. The log is open and fully durable.</summary>
    public sealed record Started : RaftInput
    {
        public static Started Instance { get; } = new();
    }

    public sealed record TimePassed : RaftInput
    {
        public static TimePassed Instance { get; } = new();
    }

    /// <summary>The election state is durable.</summary>
    public sealed record VotePersisted(ElectionState State) : RaftInput;

    /// <summary>An append or a truncation has changed the log view.</summary>
    public sealed record LogChanged : RaftInput
    {
        public static LogChanged Instance { get; } = new();
    }

    /// <summary>The fetched batches were corrupt or not contiguous with the log. Nothing was appended.</summary>
    public sealed record AppendRejected : RaftInput
    {
        public static AppendRejected Instance { get; } = new();
    }

    /// <summary>The log is durable below this offset. Not sent for a flush that a truncation invalidated.</summary>
    public sealed record Flushed(long EndOffset) : RaftInput;

    /// <summary>The chunk was written; the next one starts here.</summary>
    public sealed record SnapshotProgress(LogPoint SnapshotId, long Position) : RaftInput;

    /// <summary>The downloaded snapshot is durable and the log starts at its end.</summary>
    public sealed record SnapshotInstalled(LogPoint SnapshotId) : RaftInput;

    /// <summary>The downloaded snapshot is invalid.</summary>
    public sealed record SnapshotRejected(LogPoint SnapshotId) : RaftInput;

    /// <param name="Token">An opaque value that <see cref="RaftEffect.Respond"/> returns.</param>
    public sealed record Requested(object Token, RaftRequest Request) : RaftInput;

    /// <param name="RequestId">The id from <see cref="RaftEffect.Send"/>.</param>
    public sealed record ResponseReceived(long RequestId, RaftResponse Response) : RaftInput;

    /// <param name="Status">The cause of the failure. Never Ok.</param>
    public sealed record Failed(long RequestId, RpcStatus Status) : RaftInput;

    public sealed record PeerSilent(SilentNode Node) : RaftInput;

    /// <summary>The nodes that are known to run, because their heartbeats (pulses) still arrive.</summary>
    public sealed record PeersRunning(IReadOnlyCollection<int> Nodes) : RaftInput;

    /// <summary>A node has another <see cref="QuorumHistory"/>, so its messages are refused.</summary>
    public sealed record PeerForeign(int NodeId) : RaftInput;

    /// <summary>A node of this history has named its own controller listener.</summary>
    public sealed record PeerLocated(ReplicaKey Node, PeerEndpoint Endpoint) : RaftInput;

    public sealed record ResignRequested(int Epoch) : RaftInput;

    public sealed record ShutdownRequested : RaftInput
    {
        public static ShutdownRequested Instance { get; } = new();
    }
}
