using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Counts the replicas that one request adds against each broker's <see cref="PartitionLimit"/>.</summary>
/// <remarks>The image does not yet have the earlier topics of the same request. If a broker has room for 100 more
/// replicas and two topics each want 60 of them, this count lets the first pass and rejects the second.</remarks>
internal sealed class PartitionBudget(MetadataImage image)
{
    private readonly Dictionary<int, int> _taken = [];

    /// <summary>Takes room for all replicas or for none. Only brokers that get one are checked.</summary>
    /// <param name="replicas">The broker of each new replica.</param>
    public ApiError Take(IEnumerable<int> replicas)
    {
        KeyValuePair<int, int>[] wanted = [.. replicas.CountBy(static id => id)];
        foreach ((int id, int count) in wanted)
        {
            int held = image.Topics.ReplicasOn(id) + _taken.GetValueOrDefault(id);
            if (image.Cluster.Broker(id) is { } broker && PartitionLimit.Of(broker) is { } limit
                && held + count > limit)
            {
                return new(
                    ErrorCode.PolicyViolation,
                    $"Broker {id} cannot hold {count} more partition(s): it has {held}, and its limit is {limit}. "
                    + PartitionLimit.Remedy);
            }
        }

        foreach ((int id, int count) in wanted)
        {
            _taken[id] = _taken.GetValueOrDefault(id) + count;
        }

        return ApiError.None;
    }
}
