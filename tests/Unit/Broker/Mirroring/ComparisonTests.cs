using KRaftSharp.Log;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Comparing;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

/// <summary>A copy whose end equals that of its source, while its records do not.</summary>
public sealed class ComparisonTests
{
    private readonly MirroredCluster _mirror = new();

    public ComparisonTests()
    {
        for (int i = 0; i < 10; i++)
        {
            Source.Add(3, options: new() { ProducerId = 5, ProducerEpoch = 0, BaseSequence = 3 * i });
        }

        _mirror.Start().CatchUp();
    }

    private ScriptedSource Source => _mirror.Source;

    private MetadataImage Image => _mirror.Cluster.Nodes[0].Image;

    [Fact]
    public void Compare_SourceHasOtherRecords_NamesThemInTheHealthUntilTheNextComparison()
    {
        Assert.Empty(Compare());
        byte[] fourth = Source.Batches[3];
        Source.Batches.RemoveAt(3);

        Assert.Equal([(9L, 12L, VerifyStates.Extra)], Compare().Select(one => (one.First, one.End, one.State)));
        Assert.Contains("offsets 9 to 11 of partition 0", Assert.Single(MirrorHealth.Reasons(Image, [])).Details![0]);

        Source.IsDown = true;
        Assert.Equal(VerifyStates.Uncompared, Assert.Single(Compare()).State);
        Assert.NotNull(_mirror.Status.Lack);

        Source.IsDown = false;
        Source.Batches.Insert(3, fourth);
        Assert.Empty(Compare());
        Assert.Empty(MirrorHealth.Reasons(Image, []));
    }

    [Fact]
    public void Compare_CopyCannotReachTheEnd_NamesTheRest()
    {
        Source.Refused = (Source.End, ErrorCode.TopicAuthorizationFailed);
        Source.Add(4);

        VerifyFinding rest = Assert.Single(Compare());

        Assert.Equal((34, VerifyStates.Uncompared), (rest.End, rest.State));
    }

    [Fact]
    public void Compare_ByKeys_NamesOnlyALastRecordThatDiffers()
    {
        Source.Batches.RemoveAt(3);
        Assert.Empty(Compare(Orders.Name));

        Source.Batches.RemoveAt(8);
        Source.Add(3, valueBytes: 2);

        Assert.Equal([(27L, 30L)], Compare(Orders.Name).Select(one => (one.First, one.End)));
    }

    [Fact]
    public void Compare_SourceHasGrownSinceTheSwitch_NamesThoseRecords()
    {
        _mirror.Promote();
        Assert.Empty(Compare());

        Source.Add(4);

        Assert.Equal([VerifyFinding.Late(Orders.Name, 0, 30, 34)], Compare());
    }

    [Fact]
    public void Promote_CopyIsCorrupt_RefusesUntilTheRepair()
    {
        Source.Hidden = (9, 12);
        Damage(9);

        Assert.Contains("orders-0 is corrupt", Assert.Throws<MirrorException>(() => _mirror.Promote()).Message);
        Assert.Contains("partition 0 is corrupt", MirrorGaps.AtFailover(_mirror.Status).Detail);

        Source.Hidden = default;
        AwaitRepair();
        Assert.Single(_mirror.Promote());
    }

    [Fact]
    public void Damage_OnAllReplicas_IsRepairedFromTheSource()
    {
        byte[] before = Read(1);

        Damage(9);

        AwaitRepair();
        Assert.All([1, 2, 3], broker => Assert.Equal(before, Read(broker)));
        Assert.Empty(Compare());
    }

    [Fact]
    public void Damage_ThatTheSourceLacksToo_IsAHoleOnceItIsGivenUp()
    {
        Source.Hidden = (9, 12);
        Damage(9);

        AcceptLoss();

        Assert.Equal(3, _mirror.Status.Lost);
        Assert.Contains("9 to 11 of partition 0 were corrupt", Assert.Single(Findings().Open()));
        _mirror.Run(mirrors => Findings().AcceptAsync(mirrors.Store));
        Assert.Empty(Findings().Open());
    }

    [Fact]
    public void AbortMarker_IsGivenUp_IsWrittenAgainFromTheIndex()
    {
        Source.AddTransactional(7);
        _mirror.CatchUp();
        _mirror.Failover();
        _mirror.Cluster.Advance(2000); // the followers learn the high watermark
        byte[] before = Read(1);

        Damage(31);
        AcceptLoss();

        Assert.Equal(before, Read(1));
        Assert.Empty(new TopicLacks(Image.Mirrors, Image.Topics.ByName[Orders.Name]).Entries);
    }

    private MirrorFindings Findings() => new(Image, MirroredCluster.Name);

    private List<VerifyFinding> Compare(params HashSet<string> compacted)
    {
        ComparisonRun run = new(_mirror.Cluster.Time, patienceMs: 1000);
        _mirror.Run(mirrors => mirrors.CompareAsync(MirroredCluster.Name, _ => true, compacted, run));
        return run.Report(isDone: true).Findings;
    }

    /// <summary>Returns the checksums of a replica's batches, which cover all but their offsets and epochs.</summary>
    private byte[] Read(int broker)
    {
        List<byte> checksums = [];
        PartitionLog log = _mirror.Cluster.Log(broker);
        for (long offset = 0; offset < log.LogEndOffset;)
        {
            using LogReadResult read = log.ReadChecked(offset, 1, long.MaxValue, minOneBatch: true);
            Assert.True(RecordBatchView.TryParse(read.Records.Span, out RecordBatchView batch));
            checksums.AddRange(batch.Bytes[RecordBatchLayout.CrcAt..RecordBatchLayout.AttributesAt]);
            offset = batch.NextOffset;
        }

        return [.. checksums];
    }

    private void Damage(long offset) => _mirror.Cluster.Run(() =>
    {
        foreach (PartitionLog log in Enumerable.Range(1, 3).Select(broker => _mirror.Cluster.Log(broker)))
        {
            using (LogSlice batch = log.Locate(offset, 1, long.MaxValue, minOneBatch: true))
            {
                batch.File!.Write([0xff], batch.Position + batch.Length - 1);
            }

            log.ReadChecked(offset, 1, long.MaxValue, minOneBatch: true).Dispose();
            Assert.NotEmpty(log.Damage);
        }
    });

    private void AcceptLoss()
    {
        AcceptLossData consent = new() { Topic = Orders.Name, Partitions = [0], Executes = true };
        _mirror.Cluster.Call<DescribeLogDirsResponse>(OwnRequests.AcceptLoss(consent));
        AwaitRepair();
    }

    private void AwaitRepair()
    {
        _mirror.Cluster.Advance(25_000);
        Assert.All(
            Enumerable.Range(1, 3).Select(broker => _mirror.Cluster.Log(broker)),
            log => Assert.Empty(log.Damage));
    }
}
