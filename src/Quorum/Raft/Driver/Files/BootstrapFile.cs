using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>The bootstrap snapshot at offset 0. It holds the initial metadata records and, for a dynamic quorum, the
/// initial voters (KIP-853, KIP-1170).</summary>
public static class BootstrapFile
{
    /// <summary>The legacy file of Kafka before 4.3 and of earlier KRaftSharp releases.</summary>
    private const string OldFileName = "bootstrap.checkpoint";

    private const string FileName = "00000000000000000000-0000000000.checkpoint";
    private const int MaxBatchBytes = 8 * 1024 * 1024;

    /// <summary>Reads bootstrap.checkpoint. Returns null if the file does not exist, or is damaged and no longer
    /// needed.</summary>
    /// <exception cref="StorageException">The file is damaged, and the metadata log is empty.</exception>
    public static IReadOnlyList<VersionedRecord>? Read(IStorage storage, string directory)
    {
        string path = $"{directory}/{OldFileName}";
        if (!storage.FileExists(path))
        {
            return null;
        }

        if (FindDamaged(storage, directory) is not null)
        {
            return HasRecords(storage, $"{directory}/{MetadataLog.DirectoryName}") ? null : throw new StorageException(
                $"{path} is corrupt. It holds the first settings of a new cluster. Copy it from another controller, "
                + "or delete it to use the defaults.");
        }

        List<VersionedRecord> records = [];
        using SnapshotFileReader reader = new(default, storage.Open(path, StorageOpenMode.Read));
        while (reader.ReadBatch() is { } batch)
        {
            // The reader drops the version, but each bootstrap record type has only one.
            records.AddRange(batch.Select(
                (IMetadataRecord record) => new VersionedRecord(record, record.HighestVersion)));
        }

        return records;
    }

    /// <summary>Writes the snapshot atomically and durably.</summary>
    /// <param name="storage">The node's file system.</param>
    /// <param name="directory">metadata.log.dir.</param>
    /// <param name="records">The cluster's first records.</param>
    /// <param name="voters">The initial voters, or null if the configuration or an existing quorum defines
    /// them.</param>
    /// <param name="kraftVersion">1 for dynamic voters.</param>
    /// <param name="time">The clock for batch timestamps.</param>
    public static void Write(
        IStorage storage, string directory, IReadOnlyList<VersionedRecord> records, VoterSet? voters,
        short kraftVersion, TimeProvider time)
    {
        string logDirectory = $"{directory}/{MetadataLog.DirectoryName}";
        storage.CreateDirectory(logDirectory);
        string path = $"{logDirectory}/{FileName}";
        string part = path + ".part";
        using (IStorageFile file = storage.Open(part, StorageOpenMode.CreateOrTruncate))
        {
            using SnapshotFileWriter writer = new(
                new LogPoint(0, 0), file, 0, MaxBatchBytes, time, (voters, kraftVersion), static _ => { },
                static _ => { });
            writer.Append(records);
            writer.Freeze();
            file.Flush();
        }

        storage.Rename(part, path);
        storage.SyncDirectory(logDirectory);
        storage.SyncDirectory(directory);
    }

    /// <summary>Returns the path of bootstrap.checkpoint if it is damaged.</summary>
    internal static string? FindDamaged(IStorage storage, string directory)
    {
        string path = $"{directory}/{OldFileName}";
        using IStorageFile? file = storage.FileExists(path) ? storage.Open(path, StorageOpenMode.Read) : null;
        return file is null || SnapshotFileReader.IsComplete(file) ? null : path;
    }

    private static bool HasRecords(IStorage storage, string logDirectory) =>
        storage.DirectoryExists(logDirectory) && new LogFolder(storage, logDirectory) is var folder
        && folder.Segments.Any(segment => segment > 0 || folder.SizeOf(segment) > 0);
}
