using KRaftSharp.Backup.Format;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Backup.Tier;

/// <summary>A read-only object store that looks like a backup with one restore point; see <see cref="TierBackup"/>. The
/// point and its index are built in memory. A read of a data file is a read of a range of a remote segment.</summary>
internal sealed class PointView : IObjectStore
{
    private const int Number = 1;

    private readonly string _run = BackupKeys.Run(Number, 0);
    private readonly Dictionary<string, byte[]> _files = [];
    private readonly Dictionary<string, SegmentPiece> _pieces = [];

    /// <param name="topics">The logs by the names that their topics have in the point.</param>
    public PointView(string name, string clusterId, long time, ILookup<string, LogPieces> topics)
    {
        Name = name;
        string index = AddIndex(topics);
        PointSummary summary = new(
            Number, time, clusterId, topics.Count, _pieces.Values.Sum(one => (long)one.Piece.Size), Lost: 0);
        BackupPoint point = new(summary, _run, [.. topics.Select(topic => TopicOf(topic, index))], [], [], []);
        _files[BackupKeys.Point(Number)] = SealedFile.Write(point, BackupJson.Default.BackupPoint);
        _files[BackupKeys.Summary(Number)] = SealedFile.Write(summary, BackupJson.Default.PointSummary);
    }

    public string Name { get; }

    /// <summary>Returns the number of partitions of a topic, with those that have no objects.</summary>
    public static int PartitionCount(IEnumerable<LogPieces> logs) =>
        logs.Max(log => Math.Max(log.Survey.Partition.Index + 1, log.Survey.Description?.Partitions ?? 0));

    public async Task<ObjectRead> ReadAsync(
        string key, long position, Memory<byte> buffer, CancellationToken cancellation)
    {
        if (_files.TryGetValue(key, out byte[]? file))
        {
            int count = (int)Math.Min(buffer.Length, file.Length - position);
            file.AsMemory((int)position, count).CopyTo(buffer);
            return new ObjectRead(count, file.Length);
        }

        SegmentPiece piece = _pieces.GetValueOrDefault(key)
            ?? throw new ObjectStoreException(ObjectStoreError.Missing, $"{Name} has no {key}");
        try
        {
            await piece.Segment.ReadUnalignedAsync(piece.Position + position, buffer, cancellation);
            return new ObjectRead(buffer.Length, piece.Piece.Size);
        }
        catch (ObjectStoreException error) when (LogSurvey.IsLoss(error))
        {
            throw new BackupException(error.Message, "the store has changed since the plan: run the command again");
        }
    }

    public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellation) => _files
        .Select(file => new ObjectEntry(file.Key, file.Value.Length, default))
        .Concat(_pieces.Select(piece => new ObjectEntry(piece.Key, piece.Value.Piece.Size, default)))
        .Where(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal)).ToAsyncEnumerable();

    public Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public void Dispose()
    {
    }

    private static SavedTopic TopicOf(IGrouping<string, LogPieces> logs, string index)
    {
        var partitions = new SavedPartition[PartitionCount(logs)];
        Array.Fill(partitions, new SavedPartition(Number, 0, 0, -1, 0, null, []));
        foreach (LogPieces log in logs)
        {
            partitions[log.Survey.Partition.Index] = new SavedPartition(
                Number, log.Survey.Start, log.End, -1, log.Pieces.Sum(one => (long)one.Piece.Size),
                log.Survey.Start < log.End ? index : null, [.. log.Open]);
        }

        LogSurvey newest = logs.Select(log => log.Survey).MaxBy(survey => survey.Description?.Time ?? -1)!;
        SavedConfig[] configs = Array.ConvertAll(
            newest.Description?.Configs ?? [], config => new SavedConfig(config.Name, config.Value, config.Source));
        return new SavedTopic(
            logs.Key, newest.Partition.TopicId.ToString(), newest.Description?.Replicas ?? 0, configs, partitions);
    }

    private string AddIndex(ILookup<string, LogPieces> topics)
    {
        List<IndexedPartition> partitions = [];
        List<(int Turn, DataFile File)> files = [];
        foreach (IGrouping<string, LogPieces> topic in topics)
        {
            foreach (LogPieces log in topic.Where(log => log.Survey.Start < log.End))
            {
                foreach ((int turn, SegmentPiece one) in log.Pieces.Index())
                {
                    Piece piece = one.Piece with { Partition = partitions.Count };
                    _pieces[BackupKeys.Batches(_run, files.Count)] = one;
                    files.Add((turn, new DataFile(files.Count, piece.Size, piece.Checksum, [piece])));
                }

                partitions.Add(new(topic.Key, log.Survey.Partition.Index, log.Survey.Start, log.End, null));
            }
        }

        // The partitions take turns, so that a restore writes several at a time.
        BackupIndex index = new([.. partitions], [.. files.OrderBy(one => one.Turn).Select(one => one.File)]);
        byte[] bytes = SealedFile.Write(index, BackupJson.Default.BackupIndex);
        string key = BackupKeys.Index(_run, SealedFile.ChecksumOf(bytes));
        _files[key] = bytes;
        return key;
    }
}
