using System.Collections.Immutable;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>The in-memory state of a streams group. It is lost when the coordinator changes.</summary>
internal sealed class StreamsSoftState
{
    private readonly SortedDictionary<string, StreamsTaskOffsets> _offsets = new(StringComparer.Ordinal);

    /// <summary>The last resolved topology; null after loading.</summary>
    public ConfiguredTopology? Topology { get; set; }

    /// <summary>The topics that the metadata hash was last compared with; null after loading.</summary>
    public TopicsImage? CheckedTopics { get; set; }

    /// <summary>The hash of the topology's topics in <c>CheckedTopics</c>.</summary>
    public long CheckedHash { get; set; }

    /// <summary>Grows when an endpoint or its tasks change.</summary>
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
