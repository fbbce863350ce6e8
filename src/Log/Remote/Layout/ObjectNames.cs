using System.Globalization;
using System.Runtime.CompilerServices;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The keys of a segment's objects: <c>PREFIX TOPIC-TOPICID/PARTITION/STARTOFFSET-SEGMENTID.ENDING</c>.
/// </summary>
public static class ObjectNames
{
    public const string Log = ".log";
    public const string Indexes = ".indexes";
    public const string Manifest = ".rsm-manifest";

    private const int IdLength = 22;
    private const int OffsetLength = 20;

    /// <summary>Returns the start that the keys of a partition have in common. It ends in a slash.</summary>
    public static string FolderOf(string prefix, string topic, Uuid topicId, int partition) =>
        string.Create(CultureInfo.InvariantCulture, $"{prefix}{topic}-{topicId}/{partition}/");

    /// <summary>Returns false for every key that is not exactly one of a segment's three.</summary>
    public static bool TryParse(string key, string prefix, out ObjectName name)
    {
        name = default;
        const int FileLength = OffsetLength + 1 + IdLength;
        if (PartitionOf(key, prefix) is not { } partition
            || key[(key.LastIndexOf('/') + 1)..] is not { Length: > FileLength } file
            || file[FileLength..] is not (Log or Indexes or Manifest)
            || !long.TryParse(file[..OffsetLength], NumberStyles.None, CultureInfo.InvariantCulture, out long start)
            || !Uuid.TryParse(file[(OffsetLength + 1)..FileLength], out Uuid id))
        {
            return false;
        }

        name = new ObjectName(partition.Topic, partition.TopicId, partition.Index, start, id);
        return key == prefix + PathOf(name) + file[FileLength..];
    }

    /// <summary>Lists the objects of segments in a folder, and skips all others.</summary>
    /// <exception cref="ObjectStoreException">The store failed.</exception>
    public static async IAsyncEnumerable<(string Key, ObjectName Name)> ListAsync(
        IObjectStore store, string prefix, string folder, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (ObjectEntry entry in store.ListAsync(folder, cancellation))
        {
            if (TryParse(entry.Key, prefix, out ObjectName name))
            {
                yield return (entry.Key, name);
            }
        }
    }

    /// <summary>Returns the partition that the folders of a key name, or null.</summary>
    internal static RemotePartition? PartitionOf(string key, string prefix) =>
        key.StartsWith(prefix, StringComparison.Ordinal)
        && key[prefix.Length..].Split('/') is [{ Length: > IdLength + 1 } topic, var partition, _]
        && Uuid.TryParse(topic[^IdLength..], out Uuid topicId)
        && int.TryParse(partition, NumberStyles.None, CultureInfo.InvariantCulture, out int index)
            ? new RemotePartition(topic[..^(IdLength + 1)], topicId, index)
            : null;

    /// <summary>Returns a segment's key without prefix and ending.</summary>
    internal static string PathOf(RemoteSegment segment) => PathOf(new ObjectName(
        segment.Partition.Topic, segment.Partition.TopicId, segment.Partition.Index, segment.StartOffset, segment.Id));

    internal static string PathOf(in ObjectName name) => FolderOf("", name.Topic, name.TopicId, name.Partition)
        + string.Create(CultureInfo.InvariantCulture, $"{name.StartOffset:D20}-{name.SegmentId}");
}
