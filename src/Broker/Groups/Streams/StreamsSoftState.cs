using System.Collections.Immutable;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>The in-memory state of a streams group. It is lost when the coordinator changes.</summary>
internal sealed class StreamsSoftState
{
    private readonly SortedDictionary<string, StreamsTaskOffsets> _offsets = new(StringComparer.Ordinal);

    /// <summary>The last resolved topology; null after loading.</summary>
    public ConfiguredTopology? Topology { get; set; }

    /// <summary>The cluster's topics from which <c>CheckedHash</c> was computed; null until the first check after the
    /// coordinator has loaded the group.</summary>
    /// <remarks>The group stores a hash of the metadata of the topics that its topology uses, and starts a new epoch
    /// when that hash changes. A heartbeat need not compute it again while the cluster's topics are
    /// unchanged.</remarks>
    public TopicsImage? CheckedTopics { get; set; }

    /// <summary>The hash of the topology's topics in <c>CheckedTopics</c>.</summary>
    public long CheckedHash { get; set; }

    /// <summary>Grows when a member's endpoint changes, or the tasks of a member that has one. An endpoint is the host
    /// and port at which a member answers queries of its state (<c>application.server</c>). A member whose heartbeat
    /// has another number is sent the current endpoints and their partitions.</summary>
    public int EndpointEpoch { get; set; }

    /// <summary>The member that requested an application shutdown, or null.</summary>
    public string? ShutdownRequestedBy { get; private set; }

    public StreamsTaskOffsets OffsetsOf(string memberId) =>
        _offsets.GetValueOrDefault(memberId) ?? StreamsTaskOffsets.None;

    public void SetOffsets(string memberId, StreamsTaskOffsets offsets) => _offsets[memberId] = offsets;

    /// <summary>Records a shutdown request. Only the first requester is reported to other members.</summary>
    public void RequestShutdown(string memberId) => ShutdownRequestedBy ??= memberId;

    public void Forget(string memberId, bool isLast)
    {
        _offsets.Remove(memberId);
        if (isLast)
        {
            ShutdownRequestedBy = null;
        }
    }
}
