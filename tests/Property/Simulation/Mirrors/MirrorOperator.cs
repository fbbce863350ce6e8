using System.Text;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Network;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>Creates the mirror and its topics through any of our nodes, tries to write to them, and switches over. It
/// repeats each operation until it has succeeded.</summary>
internal sealed class MirrorOperator(
    SimClient client, ClusterView view, MirrorSites sites, MirrorPlan plan, List<SourceWriter> writers)
{
    /// <summary>The value of the records that are written here.</summary>
    public const string NewRecord = "new";

    private const int TimeoutMs = 3000;
    private const short ProduceVersion = 11;

    private int _attempts;

    public string State { get; private set; } = "starts";

    public bool IsDone { get; private set; }

    /// <summary>The report of a failover that needed only one attempt, or null.</summary>
    public IReadOnlyList<AbortedTransactionPart>? Aborted { get; private set; }

    public static CreateTopicsRequest.CreatableTopic NewTopic(string name) => PeerMessages.NewTopic(
        name, MirrorPlan.PartitionCount, 3, ("cleanup.policy", name == MirrorPlan.Plain ? "delete" : "compact"));

    public async Task RunAsync()
    {
        MirrorDefinition mirror = new(
            MirrorPlan.Mirror, client.Rng.NextUuid(),
            string.Join(',', sites.Source.Select(one => $"{SimNetwork.NameOf(one.Id)}:{ClusterSetup.BrokerPort}")),
            sites.SourceClusterId);
        await client.WaitAsync(0, 3000);
        await OnAnyNodeAsync("creates the mirror", mirrors => mirrors.Store.CreateAsync(mirror, []));
        await OnAnyNodeAsync("creates the topics", CreateTopicsAsync);
        while (client.World.Scheduler.NowMs < plan.EndingAtMs)
        {
            ErrorCode? error = (await ProduceAsync(new(MirrorPlan.Plain, 0)))?.ErrorCode;
            client.World.Violations.Require(
                error is null or ErrorCode.PolicyViolation or ErrorCode.UnknownTopicOrPartition,
                "a closed topic admits no producer", () => $"{error}");
            await client.WaitAsync(100, 1000);
        }

        if (plan.Ending != MirrorEnding.None)
        {
            await SwitchAsync();
            await WriteAsync();
        }

        IsDone = true;
    }

    private async Task CreateTopicsAsync(MirrorOperations mirrors)
    {
        Uuid[] ids = [.. MirrorPlan.Topics.Select(MirrorSites.ImageOf(sites.Source).Topics.ByName.GetValueOrDefault)];
        if (ids.Contains(Uuid.Zero) || (await mirrors.Store.CreateTopicsAsync(
            new CopyOwner(MirrorPlan.Mirror),
            [.. MirrorPlan.Topics.Zip(ids, (name, id) => (NewTopic(name), plan.IsOldSource ? Uuid.Zero : id))]))
            .Topics.Exists(topic => topic.ErrorCode != ErrorCode.None))
        {
            throw new MirrorException(ErrorCode.UnknownTopicOrPartition, "the topics or the brokers are missing");
        }
    }

    private async Task SwitchAsync()
    {
        if (plan.Ending == MirrorEnding.Failover)
        {
            SwitchResult? last = null;
            await OnAnyNodeAsync("fails over", async mirrors =>
            {
                SwitchResult result = await mirrors.FailoverAsync(MirrorPlan.Mirror, _ => true, TimeoutMs);
                last = result.Error is { } error ? throw new MirrorException(ErrorCode.RequestTimedOut, error) : result;
            });
            Aborted = _attempts == 1 ? last!.Aborted : null;
            return;
        }

        State = "waits for the producers";
        writers.ForEach(writer => writer.LongestPauseMs = 1500);
        writers.ForEach(writer => writer.IsStopping |= plan.Ending == MirrorEnding.Promotion);
        while (plan.Ending == MirrorEnding.Promotion && writers.Exists(writer => !writer.IsDone))
        {
            await client.WaitAsync(1, 20);
        }

        await OnAnyNodeAsync("promotes", mirrors =>
            mirrors.PromoteAsync(MirrorPlan.Mirror, _ => true, () => Task.CompletedTask, TimeoutMs));
    }

    /// <summary>Writes as a new producer that has the id of one of the source's, and a lower epoch.</summary>
    private async Task WriteAsync()
    {
        foreach (TopicPartition partition in CopyChecker.Partitions)
        {
            State = $"writes to {partition}";
            while (await ProduceAsync(partition) is not { ErrorCode: ErrorCode.None })
            {
                await client.WaitAsync(50, 200);
            }
        }
    }

    private async Task<ProduceResponse.PartitionProduceResponse?> ProduceAsync(TopicPartition partition)
    {
        using RecordBatchBuilder batch = new(new() { ProducerId = 0, ProducerEpoch = 0, BaseSequence = 0 });
        batch.Append(client.Time.WallClockMs(), Encoding.UTF8.GetBytes(NewRecord), Encoding.UTF8.GetBytes(NewRecord));
        await view.RefreshAsync(partition.Topic);
        return view.Leader(partition.Topic, partition.Partition) is >= 0 and int leader
            && await client.CallAsync(leader, SourceWriter.Produce(partition, batch), ProduceVersion)
                is ProduceResponse response
            ? response.Responses[0].PartitionResponses[0]
            : null;
    }

    private async Task OnAnyNodeAsync(string what, Func<MirrorOperations, Task> operation)
    {
        for (_attempts = 0; ; await client.WaitAsync(20, 200))
        {
            State = _attempts == 0 ? what : State;
            if (sites.Ours[client.Rng.Below(sites.Ours.Length)] is not { HasStarted: true, Node: { } node } machine)
            {
                continue;
            }

            Task? running = null;
            _attempts++;
            client.Say($"{what} through node {machine.Id}");
            client.World.Scheduler.Schedule(machine.Context!, TimeSpan.Zero, () => running = operation(node.Mirrors()));
            while (machine.Node == node && running?.IsCompleted != true)
            {
                await client.WaitAsync(5, 20);
            }

            try
            {
                if (running?.IsCompleted == true)
                {
                    await running;
                    return;
                }
            }
            catch (MirrorException error)
            {
                client.Say(State = $"{what}: {error.Message}");
            }
        }
    }
}
