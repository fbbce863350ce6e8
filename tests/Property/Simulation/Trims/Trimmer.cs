using KRaftSharp.History;
using KRaftSharp.Log;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;

namespace KRaftSharp.Tests.Property.Simulation.Trims;

/// <summary>Deletes the older records of one partition, and moves its replicas between log directories.</summary>
internal sealed class Trimmer(
    SimClient client, ClusterView view, PartitionId partition, string[] directories,
    IReadOnlyList<ClusterMachine> machines)
{
    private const int MaxKeptRecords = 20;

    private long _highestRequested;

    public long LastAcknowledged { get; set; }

    public bool IsStopping { get; set; }

    public bool IsDone { get; private set; }

    public string State { get; private set; } = $"{partition}: deletes records";

    public async Task RunAsync()
    {
        while (!IsStopping)
        {
            await (client.Rng.Below(3) == 0
                ? MoveAsync(view.AnyNode(), directories[client.Rng.Below(directories.Length)])
                : DeleteAsync());
            await client.WaitAsync(50, 1500);
        }

        // A fault may cancel a move. Without faults, each one must end.
        foreach (ClusterMachine machine in machines)
        {
            string target = directories.First(directory => !IsIn(LogOn(machine), directory));
            State = $"{partition}: a move between directories ends (node {machine.Id}, to {target})";
            while (LogOn(machine) is { } log && !IsIn(log, target))
            {
                await MoveAsync(machine.Id, target);
                await client.WaitAsync(100, 500);
            }
        }

        IsDone = true;
    }

    /// <summary>The history excuses every record below the final log start, so this checks that start.</summary>
    public IEnumerable<(string Property, string What)> Broken() =>
        from machine in machines
        let start = LogOn(machine)?.LogStartOffset
        where start > _highestRequested
        select ("only the requested records are deleted",
            $"{partition} starts at {start} on node {machine.Id}, requested was {_highestRequested}");

    private static bool IsIn(PartitionLog? log, string directory) =>
        log?.Directory.StartsWith(directory + "/", StringComparison.Ordinal) == true;

    private PartitionLog? LogOn(ClusterMachine machine) =>
        machine.Node?.Replicas?.Get(new TopicPartition(partition.Topic, partition.Partition))?.Log;

    private async Task DeleteAsync()
    {
        await view.RefreshAsync(partition.Topic);
        if (view.Leader(partition.Topic, partition.Partition) is not (>= 0 and int leader))
        {
            return;
        }

        long offset = Math.Max(0, LastAcknowledged - client.Rng.Below(MaxKeptRecords));
        _highestRequested = Math.Max(_highestRequested, offset);
        client.Say($"deletes {partition} below {offset}");
        DeleteRecordsRequest request = new()
        {
            TimeoutMs = 1000,
            Topics =
            [
                new()
                {
                    Name = partition.Topic,
                    Partitions = [new() { PartitionIndex = partition.Partition, Offset = offset }],
                },
            ],
        };
        if (await client.CallAsync(leader, request, DeleteRecordsRequest.HighestVersion) is DeleteRecordsResponse
            { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None }] }] })
        {
            CheckIsSaved(machines[leader], offset);
        }
    }

    private void CheckIsSaved(ClusterMachine machine, long offset)
    {
        // The replica may have left this node since the response.
        if (LogOn(machine) is { IsOffline: false, IsClosed: false } log && log.LogEndOffset >= offset)
        {
            long saved = OffsetCheckpoint
                .Read(machine.Process!.Storage, directories.First(one => IsIn(log, one)), OffsetCheckpoint.LogStarts)
                .GetValueOrDefault(log.TopicPartition);
            client.World.Violations.Require(
                saved >= offset, "an acknowledged deletion is on the disk",
                () => $"{partition} was deleted below {offset}, and node {machine.Id} has saved {saved}");
        }
    }

    private async Task MoveAsync(int node, string directory)
    {
        client.Say($"moves {partition} of node {node} to {directory}");
        AlterReplicaLogDirsRequest request = new() { Dirs = [new() { Path = directory }] };
        request.Dirs[0].Topics.Add(new() { Name = partition.Topic, Partitions = [partition.Partition] });
        await client.CallAsync(node, request, AlterReplicaLogDirsRequest.HighestVersion);
    }
}
