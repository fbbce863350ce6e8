using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Server.Backup.Creating;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A lie of the model to the backup. Each hides what one of its rules needs.</summary>
internal enum SourceFault
{
    None,
    HidesTails,
    HidesTruncations,
    HidesTombstoneRetention,
}

/// <summary>A model of a cluster as the source of a backup. Its clients continue between any two calls.</summary>
internal sealed class SourceCluster(Prng random, ManualTime time) : IBackupSource
{
    private Dictionary<TopicPartition, long> _pointEnds = [];
    private int _endReads;

    public SourceFault Fault { get; init; }

    public SourceLoad Load { get; } = new(random, time);

    /// <summary>The logs at the last read of a run, and the group's offsets at its first.</summary>
    public Dictionary<TopicPartition, SourceLog> SeenLogs { get; } = [];

    public SavedOffset[] SeenOffsets { get; private set; } = [];

    public Task<string> ReadClusterIdAsync(CancellationToken cancellation) => Task.FromResult("model");

    public Task<SourceState> ReadStateAsync(TopicPattern topics, CancellationToken cancellation)
    {
        (SeenOffsets, _endReads) = ([.. Load.Offsets.Values], 0);
        SeenLogs.Clear();
        SourceTopic[] listed = [.. Load.Topics.Select(topic => new SourceTopic(
            topic.Key, topic.Value.Id, topic.Value.Logs.Count, 1, ConfigsOf(topic.Value.Logs[0])))];
        Load.Run(random.Below(3), isDuringRun: true);
        return Task.FromResult(new SourceState(
            listed, [new("readers", SeenOffsets)], [new(2, "plain", 3, "User:alice", "*", 3, 3)],
            [new(new() { ["user"] = null }, "producer_byte_rate", 1024.5)]));
    }

    public Task<Dictionary<TopicPartition, long>> ReadOffsetsAsync(
        IReadOnlyCollection<TopicPartition> partitions, LogOffset kind, CancellationToken cancellation)
    {
        if (kind == LogOffset.LastStable)
        {
            Load.DeliverMarkersOfOldProducers();
        }

        Dictionary<TopicPartition, long> offsets = [];
        foreach (TopicPartition partition in partitions)
        {
            Load.Run(random.Below(3), isDuringRun: true);
            if (Load.LogOf(partition) is { } log)
            {
                SeenLogs[partition] = log;
                offsets[partition] = kind switch
                {
                    LogOffset.Start => log.Start,
                    LogOffset.LastStable => log.LastStable,
                    _ => log.End,
                };
            }
        }

        // A run reads the ends twice for its point, and twice for the tails.
        _endReads += kind == LogOffset.End ? 1 : 0;
        _pointEnds = kind == LogOffset.End && _endReads == 2 ? offsets : _pointEnds;
        return Task.FromResult(
            kind == LogOffset.End && _endReads == 4 && Fault == SourceFault.HidesTails ? _pointEnds : offsets);
    }

    public Task<Dictionary<TopicPartition, long>> ReadSizesAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) =>
        Task.FromResult(partitions.Where(one => Load.LogOf(one) is not null)
            .ToDictionary(one => one, one => (long)Load.LogOf(one)!.Live.Sum(batch => batch.Encode().Length)));

    public Task<Dictionary<TopicPartition, ListedOffset>> ReadEpochEndsAsync(
        IReadOnlyDictionary<TopicPartition, int> epochs, CancellationToken cancellation) =>
        Task.FromResult(epochs.Keys.Where(one => Load.LogOf(one) is not null).ToDictionary(one => one, one =>
        {
            SourceLog log = Load.LogOf(one)!;
            long end = log.History.Find(batch => batch.Epoch > epochs[one])?.BaseOffset ?? log.End;
            return new ListedOffset(Fault == SourceFault.HidesTruncations ? log.End : end, -1, epochs[one]);
        }));

    public Task<FetchedBatches> FetchAsync(
        SourceTopic topic, int partition, long offset, CancellationToken cancellation)
    {
        Load.Run(random.Below(2), isDuringRun: true);
        if (Load.Topics.GetValueOrDefault(topic.Name) is not { } known || known.Id != topic.Id)
        {
            return Task.FromResult(new FetchedBatches(ErrorCode.UnknownTopicId));
        }

        SourceLog log = known.Logs[partition];
        byte[] bytes =
        [
            .. log.Live.Where(batch => batch.NextOffset > offset).Take(random.Between(1, 8))
                .SelectMany(batch => batch.Encode()),
            .. new byte[random.Below(10)],
        ];
        return Task.FromResult<FetchedBatches>(
            offset < log.Start || offset >= log.End ? new(ErrorCode.OffsetOutOfRange) : new(ErrorCode.None, bytes));
    }

    private ConfigEntry[] ConfigsOf(SourceLog log) =>
    [
        new("cleanup.policy", log.IsCompacted ? "compact" : "delete", 1, false, false),
        new("retention.ms", "604800000", 5, false, false),
        new("delete.retention.ms",
            $"{(Fault == SourceFault.HidesTombstoneRetention ? long.MaxValue : SourceLoad.TombstoneMs)}", 1, false,
            false),
    ];
}
