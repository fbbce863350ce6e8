using System.Text;
using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Backup.Tier;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Unit.Log.Remote;

namespace KRaftSharp.Tests.Unit.Server.Stores;

/// <summary>The store of tiered storage as the source of a restore. A segment is written as one letter for each
/// offset: p is a plain record, t one of a transaction, c a commit and a an abort.</summary>
public sealed class TierBackupTests
{
    private readonly MemoryStore _store = new(new ManualTime());
    private readonly Prng _random = new(1);
    private RemotePartition _partition = new("orders", new Uuid(1, 1), 0);

    private OwnObjects Own => new(_store, "");

    [Theory]
    [InlineData(PluginVectors.Plain)]
    [InlineData(PluginVectors.Compressed)]
    [InlineData(PluginVectors.Encrypted)]
    [InlineData(PluginVectors.CompressedAndEncrypted)]
    [Trait("Category", "Slow")]
    public void Objects_OfAivensPlugin_GiveTheSegment(int form)
    {
        TierPoint point = TierPoint.Read(PluginVectors.StoreOf(form), "flights", PluginVectors.Reading, 100);

        Assert.Equal(PluginVectors.LogFile, point.Batches);
        Assert.Equal((8, 1000, 1024), (point.Topic.Partitions.Length, point.Log.Start, point.Log.End));
        Assert.Empty(point.Losses);
        Assert.Contains(point.Gaps, gap => gap.Detail.Contains("does not describe its settings"));
    }

    [Fact]
    public void Key_IsMissing_IsAnErrorAndNoLoss()
    {
        Require.Keys();
        BackupException error = Assert.Throws<BackupException>(() => TierPoint.Read(
            PluginVectors.StoreOf(PluginVectors.Encrypted), "flights", PluginVectors.Reading with { Keys = null }));

        Assert.Contains("--store-config", error.Hint);
    }

    [Fact]
    public void Description_OfALeaderWithoutUploads_CutsTheLostBranchAndTheDeletedRecords()
    {
        Upload(0, "pppppp");
        Describe(start: 1, tieredEnd: 4, new(0, 0), new(1, 4));

        TierPoint point = Read();

        Assert.Equal([1, 2, 3], OffsetsOf(point));
        Assert.Empty(point.Losses);
        Assert.Contains(point.Gaps, gap => gap.Detail.Contains("unclean election"));
        Assert.Contains(point.Gaps, gap => gap.Detail.Contains("offset 4 on were only on the brokers; there were 16"));
    }

    [Theory]
    [InlineData(0, ObjectNames.Manifest)]
    [InlineData(1, ObjectNames.Log)]
    [InlineData(2, ObjectNames.Manifest)]
    public void Object_IsMissing_IsALossWithItsOffsets(int lost, string ending)
    {
        string[] stems = [Upload(0, "pp"), Upload(2, "pp"), Upload(4, "pp")];
        Describe(start: 0, tieredEnd: 6, new EpochEntry(0, 0));
        _store[stems[lost] + ending] = null;

        TierPoint point = Read();

        Assert.Equal(Enumerable.Range(0, 6).Where(offset => offset / 2 != lost), OffsetsOf(point));
        Assert.Contains($"the offsets {2 * lost} to {(2 * lost) + 1} are lost", Assert.Single(point.Losses));
        Assert.Equal(6, point.Log.End);
    }

    [Fact]
    public void Batch_IsDamaged_IsLostAloneUnlessAnotherLeaderHasCopiedIt()
    {
        byte[] log = _store[Upload(0, "pppp") + ObjectNames.Log]!;
        log[(log.Length / 2) - 1] ^= 1;
        Assert.Equal([0, 2, 3], OffsetsOf(Read()));
        Assert.Contains("the offsets 1 to 1 are lost", Assert.Single(Read().Losses));

        Upload(1, "pppp");

        Assert.Equal([0, 1, 2, 3, 4], OffsetsOf(Read()));
        Assert.Empty(Read().Losses);
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("tc", 4)]
    [InlineData("tctctc", 8)]
    public void Store_WasTakenOver_GivesTheNewOwnersRecordsAndNamesTheOthers(string uploaded, int end)
    {
        Upload(0, "pp");
        Upload(2, "ppp");
        Upload(5, "pp");
        _store.Entries.ToList().ForEach(old => _store.Put(old.Key, _store[old.Key], old.WrittenAt.AddHours(-1)));
        _store[$"{Own.Tokens}{1:D18}.{0:D18}.successor"] = [];
        byte[] expected = [.. $"pp{uploaded}".SelectMany((kind, offset) => BatchOf(kind, offset))];
        if (uploaded.Length > 0)
        {
            Upload(2, uploaded);
        }

        Describe(start: 0, tieredEnd: end, new EpochEntry(0, 0));

        TierPoint point = Read();

        Assert.Equal(expected, point.Batches);
        Assert.Empty(point.Losses);
        Assert.Contains(point.Gaps, gap => gap.Detail.Contains("2 segments are from before 'tier take-over'"));
    }

    [Fact]
    public void Store_WasTakenOverInALaterEpoch_NamesTheTakeoverAsACause()
    {
        Upload(0, "pppppp");
        _store[$"{Own.Tokens}{1:D18}.{0:D18}.successor"] = [];
        Describe(start: 0, tieredEnd: 4, new(0, 0), new(1, 4));

        Assert.Contains(Read().Gaps, gap => gap.Detail.Contains("as after 'tier take-over' or an unclean election"));
    }

    [Fact]
    public void Hole_HidesAnAbort_TheNextCommitDoesNotShowItsRecords()
    {
        Upload(0, "tctp");
        _store[Upload(4, "a") + ObjectNames.Log] = null;
        Upload(5, "tct");

        TierPoint point = Read();

        Assert.Equal([0, 1, 3, 5, 6, 7], OffsetsOf(point));
        Assert.Contains("with 1 open transaction", Assert.Single(point.Losses));
        Assert.Equal(7, Assert.Single(point.Log.Transactions).FirstOffset);
    }

    [Fact]
    public void Topics_OfOneName_AreToldApartUntilOneIsDeleted()
    {
        Upload(0, "pp");
        _partition = _partition with { TopicId = new Uuid(2, 2) };
        Upload(0, "p");

        Assert.Contains($"orders-{_partition.TopicId}", Assert.Throws<BackupException>(Read).Hint);
        Assert.Equal([0], OffsetsOf(TierPoint.Read(_store, $"orders-{_partition.TopicId}")));
        _store[Own.DeletionOf(_partition.TopicId)] = [];
        Assert.Equal([0, 1], OffsetsOf(Read()));
    }

    [Fact]
    public async Task Pattern_MatchesOnlyTheNameThatTwoTopicsShare_NamesBothAsLost()
    {
        RemotePartition[] namesakes = [_partition, _partition with { TopicId = new Uuid(2, 2) }];
        foreach (RemotePartition partition in namesakes.Append(new("offers", new Uuid(3, 3), 0)))
        {
            _partition = partition;
            Upload(0, "p");
        }

        _store[Own.ClusterIdKey] = [.. "cluster"u8];
        BackupArchive store = new(_store, new BackupServices(new ManualTime(), _random, _ => { }));

        PlanItem[] gaps = TierPoint.Read(_store, ".*ers").Gaps;
        PlanItem[] beside = await TierBackup.FindBesideAsync(store, new(), new(new TopicPattern("orders")), default);

        string[] labels = Array.ConvertAll(namesakes, one => $"orders-{one.TopicId}");
        Assert.All([gaps, beside], items =>
            Assert.Equal(labels, items.Where(item => item.Result == PlanResults.Lost).Select(item => item.Name)));
        Assert.Empty(TierPoint.Read(_store, "offers").Losses);
        Assert.Empty(TierPoint.Read(_store, labels[0]).Losses);
    }

    [Fact]
    public void OnlyTopic_IsBeingDeleted_IsNamed()
    {
        Upload(0, "p");
        _store[Own.DeletionOf(_partition.TopicId)] = [];

        Assert.Contains("orders (being deleted", Assert.Throws<BackupException>(Read).Hint);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Slow")]
    public void AnyByte_IsChanged_AllRecordsComeBackOrThePlanSaysMore(bool isDescribed)
    {
        Array.ForEach([0, 3, 5], start => Upload(start, "ppp"));
        if (isDescribed)
        {
            Describe(start: 0, tieredEnd: 8, new EpochEntry(0, 0));
        }

        TierPoint whole = Read();
        for (int round = 0; round < 500; round++)
        {
            string key = _store.Entries[_random.Below(_store.Entries.Count)].Key;
            (byte[] bytes, byte bit) = (_store[key]!, (byte)(1 << _random.Below(8)));
            int at = _random.Below(bytes.Length);
            bytes[at] ^= bit;
            TierPoint point = Read();
            bytes[at] ^= bit;

            Assert.True(
                OffsetsOf(point).SequenceEqual(OffsetsOf(whole)) || point.Losses.Any()
                || (!isDescribed && point.Gaps.Except(whole.Gaps).Any()),
                $"bit {bit} at {at} of {key}");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Description_WithAnyJsonUnderARightChecksum_IsReadOrRejected()
    {
        Describe(start: 1, tieredEnd: 4, new EpochEntry(0, 0));
        string text = Encoding.UTF8.GetString(_store[Own.DescriptionOf(_partition)]!).Split('\n')[1];
        Assert.Equal(
            """{"time":0,"partitions":1,"replicas":3,"configs":[{"name":"retention.ms","value":"-1","source":1}],"""
            + "\"epochs\":[{\"epoch\":0,\"startOffset\":0}],\"start\":1,\"tieredEnd\":4,\"end\":20,"
            + "\"metadataEnd\":0,\"brokerEpochs\":null}", text);
        string[] insertions = ["null,", "-", "99999999999999999", "\"", "[]"];
        foreach (byte[] json in Enumerable.Range(0, text.Length)
            .SelectMany(at => insertions.Select(insertion => Encoding.UTF8.GetBytes(text.Insert(at, insertion)))))
        {
            _store[Own.DescriptionOf(_partition)] = [.. LogDescription.ChecksumOf(json), .. json];
            Assert.Empty(Read().Batches);
        }
    }

    private static List<int> OffsetsOf(TierPoint point)
    {
        List<int> offsets = [];
        foreach (RecordBatchView batch in new RecordBatchEnumerator(point.Batches))
        {
            offsets.Add((int)batch.BaseOffset);
        }

        return offsets;
    }

    private static byte[] BatchOf(char kind, long offset)
    {
        using RecordBatchBuilder batch = new(new RecordBatchOptions
        {
            BaseOffset = offset,
            PartitionLeaderEpoch = 0,
            ProducerId = kind == 'p' ? 1 : 2,
            ProducerEpoch = 0,
            BaseSequence = 0,
            IsTransactional = kind != 'p',
            IsControl = kind is 'c' or 'a',
        });
        if (kind is 'c' or 'a')
        {
            ControlRecords.AppendEndTxnMarker(batch, 0, kind == 'c', 0);
        }
        else
        {
            batch.Append(0, null, new byte[10]);
        }

        return batch.Build().ToArray();
    }

    private TierPoint Read() => TierPoint.Read(_store, "orders", pieceBytes: _random.Between(70, 400));

    private void Describe(long start, long tieredEnd, params EpochEntry[] epochs) =>
        _store[Own.DescriptionOf(_partition)] =
            new LogDescription(0, 1, 3, [new("retention.ms", "-1", 1)], epochs, start, tieredEnd, End: 20).ToBytes();

    /// <summary>Returns the key of the new segment, without an ending.</summary>
    private string Upload(long start, string batches)
    {
        byte[] log = [.. batches.SelectMany((kind, i) => BatchOf(kind, start + i))];
        RemoteSegment segment = new()
        {
            Partition = _partition,
            Id = _random.NextUuid(),
            StartOffset = start,
            EndOffset = start + batches.Length - 1,
            MaxTimestampMs = 0,
            SizeBytes = log.Length,
            Epochs = [new(0, start)],
        };
        ReadOnlyMemory<byte>[] indexes = [default, default, default, LeaderEpochCache.Format([new(0, 0)]), default];
        Assert.True(new SegmentStore(_store, new LayoutOptions())
            .UploadAsync(segment, new BytesContent(log), indexes, default).IsCompletedSuccessfully);
        return ObjectNames.PathOf(segment);
    }
}
