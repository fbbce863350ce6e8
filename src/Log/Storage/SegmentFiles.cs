using System.Globalization;

namespace KRaftSharp.Log.Storage;

/// <summary>Kafka's names for the files of a log.</summary>
internal static class SegmentFiles
{
    public const string Log = ".log";
    public const string OffsetIndex = ".index";
    public const string TimeIndex = ".timeindex";
    public const string TransactionIndex = ".txnindex";
    public const string ProducerSnapshot = ".snapshot";
    public const string Deleted = ".deleted";
    public const string Cleaned = ".cleaned";
    public const string Swap = ".swap";
    public const string Temporary = ".tmp";
    public const string LeaderEpochCheckpoint = "leader-epoch-checkpoint";
    public const string PartitionMetadata = "partition.metadata";

    private const int OffsetDigits = 20;

    public static string Path(string directory, long baseOffset, string suffix) =>
        string.Create(CultureInfo.InvariantCulture, $"{directory}/{baseOffset:D20}{suffix}");

    public static string Name(long baseOffset, string suffix) =>
        string.Create(CultureInfo.InvariantCulture, $"{baseOffset:D20}{suffix}");

    public static string Path(string directory, string name) => $"{directory}/{name}";

    /// <summary>Returns the paths of a segment's files, the .log first.</summary>
    public static string[] PathsOf(string directory, long baseOffset) =>
    [
        Path(directory, baseOffset, Log),
        Path(directory, baseOffset, OffsetIndex),
        Path(directory, baseOffset, TimeIndex),
        Path(directory, baseOffset, TransactionIndex),
    ];

    /// <summary>The base offsets of the segments in a directory, in order.</summary>
    public static IEnumerable<long> BaseOffsets(IStorage storage, string directory) => storage.ListFiles(directory)
        .Select(static name => TryParse(name, Log, out long offset) ? offset : -1).Where(static offset => offset >= 0);

    /// <summary>The offset in a name such as 00000000000000000042.log; false for other names.</summary>
    public static bool TryParse(string name, string suffix, out long offset)
    {
        offset = 0;
        return name.Length == OffsetDigits + suffix.Length
            && name.EndsWith(suffix, StringComparison.Ordinal)
            && long.TryParse(
                name.AsSpan(0, OffsetDigits), NumberStyles.None, CultureInfo.InvariantCulture, out offset);
    }
}
