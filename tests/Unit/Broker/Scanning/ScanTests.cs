using KRaftSharp.Broker.Integrity;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Log.Storage;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Tests.Unit.Log;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Scanning;

/// <summary>The scans of a broker with one log of three segments. In the background, each takes a second.</summary>
public sealed class ScanTests : IDisposable
{
    private const int MinuteMs = 60_000;
    private const int HourMs = 60 * MinuteMs;

    private readonly ManagerFixture _node = new();
    private readonly ManualTime _time = new();

    private ScanServices Services => new(
        _node.Manager, name => _node.Manager.Get(name) is { } log ? new CleanerTarget(log, action => action()) : null,
        _node.Files.Storage, _time, NullLogger.Instance);

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Node_DamageThatNobodyReads_IsFoundAndCountedOnce()
    {
        ManualCluster cluster = new ManualCluster("kraftsharp.log.scan.interval.ms=1000").WithOrders(replicas: 1);
        cluster.Connect().Produce();
        using IStorageFile file = cluster.Disks[1].Open(cluster.Log(1).Segments[0].File.Path, StorageOpenMode.Existing);
        file.Write([0x7f], 30);

        cluster.Advance(4000);

        Assert.Equal(DamageKind.Unreadable, Assert.Single(cluster.Log(1).Damage).Kind);
        Assert.True(cluster.Nodes[1].Scan is { DamagedLogs: 1, CompletedMs: not null });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Scrubbing_AfterAComparison_ReadsNothingASecondTime(bool isByKey)
    {
        await _node.FillAsync(highWatermark: 60);
        CleanerTarget target = Services.Find(ManagerFixture.Orders)!;
        using LogSnapshot snapshot = new(_node.Log, isByKey, holdsFiles: false);
        LogDigest digest = new(snapshot, new(0, 60, 1), 7, maxKeySlots: 4) { Scrubbing = (target, (_, _) => { }) };
        long[] bytes = new long[3];
        while (!digest.IsDone)
        {
            bytes[0] += await digest.StepAsync();
        }

        foreach (int day in (int[])[1, 2])
        {
            for (LogVerification scan = new(target, 0, _ => { }) { IsScrubbing = true }; !scan.IsDone;)
            {
                bytes[day] += await scan.StepAsync();
            }
        }

        Assert.Equal([_node.Log.SizeBytes, 0, _node.Log.SizeBytes], bytes);
    }

    [Fact]
    public async Task Comparison_RetentionDeletesASegment_HoldsNoFileAndEnds()
    {
        await _node.FillAsync(highWatermark: 60);
        using LogSnapshot snapshot = new(_node.Log, isByKey: false, holdsFiles: false);
        LogDigest digest = new(snapshot, new(0, 60, 1), 7);
        await digest.StepAsync();

        _node.Log.AdvanceLogStartOffset(40);
        _node.Log.DeleteSegmentsBelowLogStart();
        await digest.StepAsync();

        Assert.DoesNotContain(snapshot.Parts.Take(2), part => part.Segment.TryAcquire());
        Assert.True(digest is { IsOutdated: true, IsDone: true, Sums: null });
    }

    [Fact]
    public async Task Background_IsRestarted_KeepsItsPlaceAndItsSchedule()
    {
        await _node.FillAsync(highWatermark: 60);
        long segmentBytes = _node.Log.SizeBytes / 3;

        ScanStatus first = RunProcess(MinuteMs + 1500).Status;
        ScanStatus second = RunProcess(2 * MinuteMs).Status;
        ScanStatus third = RunProcess(HourMs - (3 * MinuteMs)).Status;
        ScanStatus fourth = RunProcess(2 * MinuteMs).Status;

        Assert.Equal((2 * segmentBytes, null), (first.ScannedBytes, first.CompletedMs));
        Assert.Equal((segmentBytes, null), (second.ScannedBytes, second.Progress));
        Assert.Equal((0, second.CompletedMs), (third.ScannedBytes, third.CompletedMs));
        Assert.Equal(3 * segmentBytes, fourth.ScannedBytes);
        Assert.True(fourth.CompletedMs > second.CompletedMs);
    }

    [Fact]
    public async Task Background_LastStartIsInTheFuture_RunsNow()
    {
        await _node.FillAsync(highWatermark: 60);
        new ScanCheckpoint(_time.WallClockMs() + (1000L * HourMs), 1).Write(_node.Files.Storage, _node.First);

        Assert.Equal(_node.Log.SizeBytes, RunProcess(2 * MinuteMs).Status.ScannedBytes);
    }

    [Fact]
    public async Task Background_FileCannotBeOpened_IsIncompleteUntilAFullCheck()
    {
        await _node.FillAsync(highWatermark: 60);
        string index = _node.Log.Segments[0].Offsets.File.Path;
        File.Delete(index);
        Directory.CreateDirectory(index);

        ScanLedger ledger = RunProcess(2 * MinuteMs);

        NodeSample sample = new(1, 0, 0, 0, 0, 0, default, default, 0, 0, 0, 0, false, false, 0, null, []);
        Assert.Null(ledger.Status.CompletedMs);
        Assert.Contains(index, Assert.Single(ScanHealth.Reasons([sample with { Scan = ledger.Status }])).Details![0]);
        Directory.Delete(index);
        await VerifyAsync(new RequestedScans(Services, ledger).RespondAsync);
        Assert.True(ledger.Status is { Failure: null, CompletedMs: not null, RebuiltIndexes: 1 });
    }

    [Fact]
    public async Task Verify_BrokerLacksTheLogTheRunOrTheMessage_IsUnverified()
    {
        RequestedScans scans = new(Services, new ScanLedger(Services));

        Finding[] findings =
        [
            await VerifyAsync(scans.RespondAsync), await VerifyAsync(_ => scans.RespondAsync(new() { RunId = 2 })),
            await VerifyAsync(_ => Task.FromResult<VerifyResultData?>(null)),
        ];

        Assert.All(findings, one => Assert.Equal(FindingKind.Unverified, one.Kind));
        Assert.Matches("not have this log.*restarted.*Apache Kafka", string.Concat(findings.AsEnumerable()));
    }

    private static async Task<Finding> VerifyAsync(Func<VerifyData, Task<VerifyResultData?>> send)
    {
        BrokerVerification broker = new(1, [new("orders", 0)]);
        await broker.RunAsync(1, send);
        return Assert.Single(broker.Findings);
    }

    /// <summary>Runs an action without the test's context, so that its continuations run before it returns.</summary>
    private static void Inline(Action action)
    {
        SynchronizationContext? outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        action();
        SynchronizationContext.SetSynchronizationContext(outer);
    }

    private ScanLedger RunProcess(int ms)
    {
        ScanLedger ledger = new(Services);
        Task loop = Task.CompletedTask;
        Inline(() =>
        {
            using BackgroundScan scan = new(Services, ledger, HourMs, bytesPerSecond: 32 << 10);
            loop = scan.RunAsync();
            for (int passed = 0; passed < ms; passed += 500)
            {
                _time.Advance(500);
            }
        });
        Assert.True(loop.IsCompletedSuccessfully);
        return ledger;
    }
}
