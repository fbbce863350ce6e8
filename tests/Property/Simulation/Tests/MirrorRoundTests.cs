using KRaftSharp.Broker.Peers;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Property.Simulation.Chains;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Mirrors;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The rounds and the promotion of a mirror in virtual time, without faults.</summary>
[Trait("Category", "Slow")]
public sealed class MirrorRoundTests
{
    private const string Topic = "orders";
    private const int RoundMs = 3000;

    private readonly SimWorld _world = new(new ChainSimulation().Draw(1) with { Faults = [] }, isVerbose: false);
    private readonly SimClient _user;
    private readonly ChainSite _source;
    private readonly ChainSite _target;

    public MirrorRoundTests() =>
        (_user, _source, _target) = (new(_world, 100, ClusterSetup.BrokerPort), new(_world, 0), new(_world, 1));

    [Fact]
    public void Growth_TenTimesTheIdleGroups_ReadsAboutAsManyAndMissesNoCommit() => Run(async () =>
    {
        int few = await CountReadsAsync(Enumerable.Range(0, 60));
        Assert.InRange(await CountReadsAsync(Enumerable.Range(60, 540)), 1, few * 3 / 2);

        await FollowsAsync("new", 1, RoundMs);
        await FollowsAsync("g0", 2, 32 * RoundMs);
        await FollowsAsync("g0", 3, RoundMs);
        await CommitAsync("g1", 2);
        Assert.Null((await PromoteAsync()).Message);
        Assert.Equal(2, await ChainReader.PositionAsync(_user, _target, "g1"));
    });

    [Fact]
    public void Promote_RecordSinceItsComparison_IsRefusedOnce() => Run(async () =>
    {
        await new ChainTool(_user, _ => { }).VerifyAsync(_target);
        await ProduceAsync();

        Assert.Contains("still written to", (await PromoteAsync(runId: 1)).Message);
        Assert.Null((await PromoteAsync()).Message);
    });

    [Fact]
    public void Promote_OpenTransactionEndsMeanwhile_Succeeds() => Run(async () =>
    {
        await ProduceAsync(new() { ProducerId = 0, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true });
        Task<MirrorResult> promotion = PromoteAsync();
        await _user.WaitAsync(1500, 1500);

        WriteTxnMarkersRequest.WritableTxnMarker abort = new() { ProducerEpoch = 1 };
        abort.Topics.Add(new() { Name = Topic, PartitionIndexes = [0] });
        await _user.CallAsync(_source.Id, new WriteTxnMarkersRequest { Markers = [abort] }, 1);

        Assert.Null((await promotion).Message);
    });

    [Theory]
    [InlineData(-60_000, 3000)]
    [InlineData(5000, 35_000)]
    [InlineData(90_000, 40_000)]
    public void Deadline_WorkMakesProgress_WaitsUpToItsLimit(int progressUntilMs, int expectedMs)
    {
        SimWorld world = new(_world.Scenario, isVerbose: false);
        TimeProvider time = new SimClient(world, 1, 0).Time;
        long startMs = time.MonotonicMs();
        using ProgressDeadline deadline =
            new(time, 3000, 40_000, () => Math.Min(time.MonotonicMs(), startMs + progressUntilMs));

        world.RunUntil(100_000, () => deadline.Token.IsCancellationRequested);

        Assert.InRange(time.MonotonicMs() - startMs, expectedMs, expectedMs + 1100);
    }

    private void Run(Func<Task> story)
    {
        bool isDone = false;
        _world.RunUntil(60_000, () => _source.HasStarted && _target.HasStarted);
        _user.Start(async () =>
        {
            var create = PeerMessages.CreateTopics([PeerMessages.NewTopic(Topic, 1, 1)], TimeSpan.FromSeconds(3));
            await _user.CallAsync(_source.Id, create, CreateTopicsRequest.HighestVersion);
            await ChainReader.PositionAsync(_user, _source, "any");
            await ProduceAsync();
            await new ChainTool(_user, _ => { }).FollowAsync(_source, _target);
            await story();
            isDone = true;
        });
        _world.RunUntil(600_000, () => isDone);
        Assert.True(isDone, string.Join('\n', _world.Violations.Found));
    }

    /// <summary>Adds groups. Returns the offsets and settings that the mirror asks for when they are idle.</summary>
    private async Task<int> CountReadsAsync(IEnumerable<int> groups)
    {
        foreach (int group in groups)
        {
            await CommitAsync($"g{group}", 1);
        }

        await _user.WaitAsync(6 * RoundMs, 6 * RoundMs);
        int reads = 0;
        _target.MirrorClient.Sending = request => reads +=
            (request as OffsetFetchRequest)?.Groups.Count ?? (request as DescribeConfigsRequest)?.Resources.Count ?? 0;
        await _user.WaitAsync(6 * RoundMs, 6 * RoundMs);
        return reads;
    }

    private async Task FollowsAsync(string group, long offset, int withinMs)
    {
        await CommitAsync(group, offset);
        await _user.WaitAsync(withinMs, withinMs);
        Assert.Equal(offset, await ChainReader.PositionAsync(_user, _target, group));
    }

    private async Task CommitAsync(string group, long offset)
    {
        OffsetCommitRequest request = OffsetRequests.Commit(group, [new(new(Topic, 0), new(offset))]);
        var response = await _user.CallAsync(_source.Id, request, OffsetRequests.ByTopicName.Highest);
        Assert.Equal(ErrorCode.None, OffsetRequests.FirstError((OffsetCommitResponse)response!));
    }

    private async Task ProduceAsync(RecordBatchOptions? options = null)
    {
        using RecordBatchBuilder batch = new(options);
        for (int i = 0; i < 3; i++)
        {
            batch.Append(_user.Time.WallClockMs(), null, new byte[1]);
        }

        var response = await _user.CallAsync(_source.Id, SourceWriter.Produce(new(Topic, 0), batch), 11);
        Assert.Equal(ErrorCode.None, ((ProduceResponse)response!).Responses[0].PartitionResponses[0].ErrorCode);
    }

    // The timeout is shorter than the watch of the source.
    private Task<MirrorResult> PromoteAsync(long runId = 0) =>
        _target.RunAsync(new(MirrorAction.Promote, "upstream") { TimeoutMs = 3000, RunId = runId });
}
