using System.Text;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Checkpoints;

/// <summary>The file partition.metadata, which ties a partition's directory to its topic's id.</summary>
internal static class PartitionMetadata
{
    /// <summary>Returns the topic id, or zero if the file is missing or malformed.</summary>
    public static Uuid Read(IStorage storage, string directory)
    {
        string path = SegmentFiles.Path(directory, SegmentFiles.PartitionMetadata);
        return storage.FileExists(path)
            && PropertyFile.Read(storage, path) is { } values
            && values.GetValueOrDefault("version") == "0"
            && Uuid.TryParse(values.GetValueOrDefault("topic_id") ?? "", out Uuid topicId)
                ? topicId
                : Uuid.Zero;
    }

    /// <summary>True if the stored id differs from the assigned one in exactly one character. Two random ids are never
    /// so alike, so the file is corrupt and does not belong to another topic. An id with few distinct characters does
    /// not look random, and does not count.</summary>
    public static bool IsDamagedId(Uuid stored, Uuid assigned) =>
        stored != assigned && assigned.ToString() is var text && text.Distinct().Count() > text.Length / 2
        && text.Zip(stored.ToString()).Count(static pair => pair.First != pair.Second) == 1;

    /// <param name="isDurable">If false, the file survives a process crash but not a power loss.</param>
    public static void Write(IStorage storage, string directory, Uuid topicId, bool isDurable) =>
        storage.WriteAtomically(
            SegmentFiles.Path(directory, SegmentFiles.PartitionMetadata),
            Encoding.UTF8.GetBytes($"version: 0\ntopic_id: {topicId}"),
            isDurable);
}
