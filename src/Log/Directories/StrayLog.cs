using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Directories;

/// <summary>A log, or a part that was cut from one, which was set aside in {topic}-{partition}.{id}-stray.</summary>
public sealed record StrayLog(
    string Directory, string Name, TopicPartition Partition, Uuid TopicId, long LogStartOffset, long SizeBytes)
{
    internal const string Advice = "Run 'kraftsharp storage strays list --config FILE', then 'restore' or 'delete'.";

    public string Path => $"{Directory}/{Name}";

    /// <summary>Lists the stray logs of a log directory. Changes nothing.</summary>
    public static IEnumerable<StrayLog> List(IStorage storage, string directory)
    {
        foreach (string name in storage.ListDirectories(directory))
        {
            if (DirectoryNames.TryParse(name, DirectoryNames.Stray, out TopicPartition named))
            {
                string path = $"{directory}/{name}";
                (TopicPartition partition, long start) = OffsetCheckpoint.Read(
                    storage, path, OffsetCheckpoint.LogStarts).FirstOrDefault(KeyValuePair.Create(named, 0L));
                yield return new StrayLog(
                    directory, name, partition, PartitionMetadata.Read(storage, path),
                    Math.Max(start, SegmentFiles.BaseOffsets(storage, path).FirstOrDefault()), SizeOf(storage, path));
            }
        }
    }

    /// <summary>Writes the partition's name and its log start into the stray log. The checkpoint of the log directory
    /// will drop the log start, and the folder's name may have only a part of a long topic name.</summary>
    internal static void WriteOrigin(
        IStorage storage, string path, TopicPartition partition, long logStart, bool isDurable = false) =>
        OffsetCheckpoint.Write(storage, path, OffsetCheckpoint.LogStarts, [new(partition, logStart)], isDurable);

    internal static long SizeOf(IStorage storage, string path) => SegmentFiles.BaseOffsets(storage, path).Sum(offset =>
    {
        using IStorageFile file = storage.Open(SegmentFiles.Path(path, offset, SegmentFiles.Log), StorageOpenMode.Read);
        return file.Length;
    });
}
