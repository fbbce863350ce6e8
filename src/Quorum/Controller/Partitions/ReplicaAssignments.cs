using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Creates partitions from manual or automatic replica assignments.</summary>
internal sealed class ReplicaAssignments(ControllerState state)
{
    /// <summary>Validates a manual replica assignment.</summary>
    /// <param name="replicationFactor">The replication factor of the earlier partitions, or null for the first
    /// one.</param>
    public ApiError CheckManual(IReadOnlyList<int> replicas, int? replicationFactor) =>
        ManualAssignment.Check(state.Image.Cluster, replicas, replicationFactor) is { } message
            ? InvalidAssignment(message)
            : ApiError.None;

    /// <summary>Creates a partition, or returns null if no replica is on an active broker.</summary>
    public PartitionRegistration? NewPartition(IReadOnlyList<int> replicas)
    {
        int[] isr = [.. replicas.Where(state.Image.Cluster.IsActive)];
        return isr.Length == 0
            ? null
            : new PartitionRegistration
            {
                Replicas = [.. replicas],
                Isr = isr,
                Leader = isr[0],
                Directories = [.. replicas.Select(state.DefaultDirectoryOf)],
            };
    }

    /// <summary>Validates manual assignments and creates their partitions.</summary>
    public ApiError Manual(
        IEnumerable<IReadOnlyList<int>> assignments,
        int firstPartition,
        int? replicationFactor,
        List<PartitionRegistration> partitions)
    {
        foreach (IReadOnlyList<int> replicas in assignments)
        {
            ApiError error = CheckManual(replicas, replicationFactor);
            if (error.IsFailure)
            {
                return error;
            }

            replicationFactor = replicas.Count;
            if (NewPartition(replicas) is not { } partition)
            {
                return InvalidAssignment("All brokers specified in the manual partition assignment for partition "
                    + $"{firstPartition + partitions.Count} are fenced or in controlled shutdown.");
            }

            partitions.Add(partition);
        }

        return ApiError.None;
    }

    /// <summary>Places new partitions.</summary>
    /// <param name="existing">The partitions that the topic already has.</param>
    public ApiError Place(
        int count, int replicationFactor, List<PartitionRegistration> partitions,
        params IEnumerable<PartitionRegistration> existing)
    {
        int[][] held = [.. existing.Select(one => one.Replicas.Except(one.RemovingReplicas).ToArray())];
        (int[][] placed, string? reason) =
            Planner.Place(BrokersFor(replicationFactor), count, replicationFactor, state.Prng, held);
        for (int i = 0; reason is null && i < placed.Length; i++)
        {
            if (NewPartition(placed[i]) is { } partition)
            {
                partitions.Add(partition);
            }
            else
            {
                reason = "All brokers are currently fenced or in controlled shutdown.";
            }
        }

        return reason is null
            ? ApiError.None
            : new ApiError(
                ErrorCode.InvalidReplicationFactor,
                $"Unable to replicate the partition {replicationFactor} time(s): {reason}");
    }

    /// <summary>Lists the brokers for the planner. One in controlled shutdown usually returns soon, and gets its share.
    /// It counts as fenced if a partition could otherwise miss all active brokers, which fails the request.</summary>
    private IEnumerable<PlacementBroker> BrokersFor(int replicationFactor)
    {
        ClusterImage cluster = state.Image.Cluster;
        int inactive = cluster.Brokers.Keys.Count(id => !cluster.IsActive(id));
        bool canMissActive = inactive >= replicationFactor && inactive < cluster.Brokers.Count;
        return cluster.Brokers.Values.Select(broker => new PlacementBroker(
            broker.Id, broker.Rack, broker.IsFenced || (canMissActive && broker.InControlledShutdown),
            !broker.TakesReplicas));
    }

    private static ApiError InvalidAssignment(string message) => new(ErrorCode.InvalidReplicaAssignment, message);
}
