using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Testing.Storage;

namespace KRaftSharp.Tests.Unit.Log.Remote;

/// <summary>A tiered log in memory with its store and its catalog, and the batches that were written to it.</summary>
internal sealed class TieredLogFixture : IRemoteCatalog
{
    private static readonly RemotePartition Partition = new("topic", new Uuid(1, 2), 0);

    private readonly Prng _ids = new(7);
    private readonly Dictionary<long, List<WrittenBatch>> _open = [];
    private readonly SegmentStore _segments;

    public TieredLogFixture(long cacheBytes = 1 << 20, LayoutOptions? layout = null)
    {
        Store = new MemoryStore(Time);
        _segments = new SegmentStore(new FaultyStore(Store, Time, new Prng(1)) { Faults = Faults }, layout ?? new());
        Log = PartitionLog.Open(new LogOpenOptions
        {
            Storage = new MemoryStorage(),
            Directory = "/topic-0",
            TopicPartition = new TopicPartition(Partition.Topic, Partition.Index),
            TopicId = Partition.TopicId,
            Time = Time,
            Options = new LogOptions { IndexIntervalBytes = 300, Tiering = new() { LocalRetentionBytes = 1 } },
        });
        ClearCache(cacheBytes);
    }

    public event Action<RemotePartition>? Changed { add { } remove { } }

    public ManualTime Time { get; } = new();

    public MemoryStore Store { get; }

    public StoreFaults Faults { get; } = new();

    public PartitionLog Log { get; }

    public RemoteServices Services { get; private set; } = null!;

    public RemoteLog Remote => new(Log, Services, default);

    public List<WrittenBatch> Written { get; } = [];

    public List<string> BadIndexes { get; } = [];

    /// <summary>The catalog as this node has it. Null while it is not loaded.</summary>
    public RemoteSegmentList? Known { get; set; } = RemoteSegmentList.Empty;

    /// <summary>The catalog after a catch-up, if it differs.</summary>
    public RemoteSegmentList? Recorded { get; set; }

    public int Epoch { get; set; }

    public IReadOnlyList<RemotePartition> Partitions => [Partition];

    public string? Error => null;

    public bool IsComplete => true;

    public void ClearCache(long cacheBytes = 1 << 20)
    {
        Services?.Dispose();
        Services = new RemoteServices(_segments, this, cacheBytes, Time, error => BadIndexes.Add(error.Message));
    }

    /// <param name="producerId">Starts or continues a transaction, unless it is -1.</param>
    /// <param name="gap">The offsets before the batch that compaction has removed.</param>
    public WrittenBatch Append(long[] times, int valueBytes = 10, long producerId = -1, int gap = 0)
    {
        using RecordBatchBuilder builder = new(OptionsOf(producerId, gap));
        Array.ForEach(times, time => builder.Append(time, null, new byte[valueBytes]));
        WrittenBatch batch = Append(builder, times);
        if (producerId >= 0)
        {
            _open.TryAdd(producerId, []);
            _open[producerId].Add(batch);
        }

        return batch;
    }

    public void End(long producerId, bool isCommit)
    {
        using RecordBatchBuilder builder = new(OptionsOf(producerId, 0) with { IsControl = true, BaseSequence = -1 });
        ControlRecords.AppendEndTxnMarker(builder, 0, isCommit, 0);
        Append(builder, [0]);
        _open.Remove(producerId, out List<WrittenBatch>? batches);
        batches?.ForEach(batch => batch.IsAborted = !isCommit);
    }

    /// <summary>Writes segments with transactions, several epochs, and times that are not in order.</summary>
    public TieredLogFixture Fill(Prng random, int segments, bool hasGaps)
    {
        for (int i = 0; i < segments; i++)
        {
            for (int batches = random.Between(1, 25); batches > 0; batches--)
            {
                long producerId = random.Between(-1, 2);
                Epoch += random.Below(20) == 0 ? 1 : 0;
                if (_open.ContainsKey(producerId) && random.Below(4) == 0)
                {
                    End(producerId, isCommit: random.Below(2) == 0);
                    continue;
                }

                Append(
                    [.. Enumerable.Range(0, random.Between(1, 4)).Select(_ => (long)Written.Count + random.Below(30))],
                    random.Below(10) == 0 ? random.Below(3000) : 20, producerId,
                    hasGaps && random.Below(4) == 0 ? random.Below(9) : 0);
            }

            Log.Roll();
        }

        _open.Keys.ToList().ForEach(producerId => End(producerId, isCommit: false));
        Append([5]);
        return Tier();
    }

    /// <summary>Uploads the closed segments, and drops them from the disk.</summary>
    public TieredLogFixture Tier()
    {
        while (Log.TakeSealed(Known!.In(Log.Epochs.Entries, Log.LogEndOffset).HighestOffset + 1) is { } closed)
        {
            Upload(closed);
        }

        long copiedEnd = Known.In(Log.Epochs.Entries, Log.LogEndOffset).CopiedEnd(Log.LocalStartOffset);
        Log.SetTiered(copiedEnd - 1, copiedEnd);
        Assert.True(Log.FlushAsync().IsCompletedSuccessfully);
        Log.ApplyRetention(Time.NowMs);
        Assert.Equal(copiedEnd, Log.LocalStartOffset);
        return this;
    }

    public void Upload(SealedSegment closed)
    {
        using SealedSegment source = closed;
        RemoteSegment segment = new()
        {
            Partition = Partition,
            Id = _ids.NextUuid(),
            StartOffset = source.BaseOffset,
            EndOffset = source.EndOffset,
            MaxTimestampMs = source.MaxTimestampMs,
            SizeBytes = source.SizeBytes,
            Epochs = source.Epochs,
            IsTxnIndexEmpty = source.TransactionIndex.Length == 0,
        };
        byte[]? custom = Await(_segments.UploadAsync(segment, source, default));
        Known = Known!.With(segment)
            .With(segment with { State = RemoteSegmentState.CopyFinished, CustomMetadata = custom });
    }

    /// <summary>Replaces a remote segment by its first bytes, as if compaction had removed the other batches.</summary>
    public void Shorten(int index, int bytes)
    {
        RemoteSegment whole = Known!.All[index];
        RemoteSegment segment = whole with { SizeBytes = bytes };
        byte[] kept = Store[_segments.KeysOf(whole)[^1]]![..bytes];
        Await(_segments.UploadAsync(segment, new BytesContent(kept), new ReadOnlyMemory<byte>[5], default));
        Known = Known.With(segment);
    }

    /// <summary>Lets time pass until a task has ended.</summary>
    public T Await<T>(Task<T> task)
    {
        for (int waitedMs = 0; !task.IsCompleted; waitedMs += 10)
        {
            Assert.True(waitedMs < 600_000, "The task did not end in simulated time");
            Time.Advance(10);
        }

        return task.GetAwaiter().GetResult();
    }

    /// <summary>Reads as a consumer does, and adds the data batches that it would pass on to a list.</summary>
    public async Task<List<string>> ConsumeAsync(
        long offset, int maxBytes, bool isCommitted = false, List<string>? into = null, long? end = null)
    {
        into ??= [];
        while (offset < (end ?? Log.LogEndOffset))
        {
            using RemoteRecords read = await Remote.ReadAsync(offset, end ?? Log.LogEndOffset, maxBytes, isCommitted);
            into.AddRange(Visible(read, maxBytes));
            Assert.True(read.NextOffset > offset);
            offset = read.NextOffset;
        }

        return into;
    }

    public static List<string> Visible(RemoteRecords read, int maxBytes)
    {
        List<string> batches = [];
        AbortedRanges aborted = new(read.Aborted.Select(one =>
            new FetchResponse.AbortedTransaction { ProducerId = one.ProducerId, FirstOffset = one.FirstOffset }));
        foreach (RecordBatchView batch in new RecordBatchEnumerator(read.Records.Span))
        {
            Assert.True(read.Records.Length <= Math.Max(maxBytes, batch.SizeInBytes));
            if (!aborted.IsAborted(batch))
            {
                batches.Add(WrittenBatch.TextOf(batch));
            }
        }

        return batches;
    }

    public List<string> Expected(long offset = 0, bool isCommitted = false, long end = long.MaxValue) =>
    [
        .. from batch in Written
           where batch.Offset + batch.Times.Length > offset && batch.Offset < end && !(isCommitted && batch.IsAborted)
           select batch.Text,
    ];

    public RemoteSegmentList? SegmentsOf(Uuid topicId, int partition) => Known;

    public Task<RemoteSegmentList> CatchUpAsync(Uuid topicId, int partition, CancellationToken cancellation) =>
        Task.FromResult(Known = Recorded ?? Known!);

    public Task CatchUpAllAsync(CancellationToken cancellation) => throw new NotSupportedException();

    public Task<bool> RecordAsync(RemoteSegment segment, CancellationToken cancellation) =>
        throw new NotSupportedException();

    private RecordBatchOptions OptionsOf(long producerId, int gap) => new()
    {
        BaseOffset = Log.LogEndOffset + (Written.Count == 0 ? 0 : gap),
        PartitionLeaderEpoch = Epoch,
        ProducerId = producerId,
        ProducerEpoch = (short)Math.Min(0, producerId),
        BaseSequence = (int)Math.Min(0, producerId),
        IsTransactional = producerId >= 0,
    };

    private WrittenBatch Append(RecordBatchBuilder builder, long[] times)
    {
        byte[] bytes = builder.Build().ToArray();
        Assert.Equal(ErrorCode.None, Log.AppendAsFollower(bytes).Error);
        Log.SetHighWatermark(Log.LogEndOffset);
        RecordBatchView.TryParse(bytes, out RecordBatchView batch);
        Written.Add(new WrittenBatch(batch.BaseOffset, times, Epoch, WrittenBatch.TextOf(batch)));
        return Written[^1];
    }
}

/// <param name="Text">Tells this batch from every other, and from a damaged copy.</param>
internal sealed record WrittenBatch(long Offset, long[] Times, int Epoch, string Text)
{
    public bool IsAborted { get; set; }

    public static string TextOf(RecordBatchView batch) =>
        $"{batch.BaseOffset}:{Crc32C.Compute(batch.Bytes[RecordBatchLayout.MagicAt..])}";
}
