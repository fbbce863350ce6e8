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
    public ApiError Place(int count, int replicationFactor, List<PartitionRegistration> partitions)
    {
        IEnumerable<PlacementBroker> brokers = state.Image.Cluster.Brokers.Values.Select(
            broker => new PlacementBroker(broker.Id, broker.Rack, broker.IsFenced, !broker.TakesReplicas));
        (int[][] placed, string? reason) = Planner.Place(brokers, count, replicationFactor, state.Prng);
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

    private static ApiError InvalidAssignment(string message) => new(ErrorCode.InvalidReplicaAssignment, message);
}
