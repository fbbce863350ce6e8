using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>Reads the metadata folder of a node that may be running. It takes no lock and changes no file.</summary>
internal static class MetadataFolder
{
    /// <summary>Passes on the records of the newest snapshot, and of the log after it. The last ones may not be
    /// committed.</summary>
    /// <param name="parentDirectory">metadata.log.dir.</param>
    /// <exception cref="InvalidDataException">A record cannot be read.</exception>
    public static void Replay(IStorage storage, string parentDirectory, Action<IReadOnlyList<IMetadataRecord>> replay)
    {
        string directory = $"{parentDirectory}/{MetadataLog.DirectoryName}";
        long next = ReplaySnapshot(storage, directory, storage.ListFiles(directory), null, replay).EndOffset;
        LogFolder folder = new(storage, directory);
        foreach (BatchRun run in folder.Scan(next).Where(run => run.End.EndOffset > next))
        {
            if (run.BaseOffset != next)
            {
                throw new InvalidDataException($"the records from offset {next} on are corrupt or missing");
            }

            foreach (RecordBatchView batch in new RecordBatchEnumerator(folder.Read(run)))
            {
                replay(MetadataBatches.Decode(batch).Records);
            }

            next = run.End.EndOffset;
        }
    }

    /// <summary>Like <see cref="Replay"/>, but decodes only the records that are wanted, and reads what it can: it
    /// passes over a corrupt snapshot, and ends at a corrupt batch of the log. Returns the point that it has reached.
    /// </summary>
    /// <exception cref="InvalidDataException">A record cannot be read.</exception>
    public static LogPoint ReplayOnly(
        Func<ReadOnlySpan<byte>, bool> isWanted, IStorage storage, string parentDirectory,
        Action<IReadOnlyList<IMetadataRecord>> replay)
    {
        string directory = $"{parentDirectory}/{MetadataLog.DirectoryName}";
        string? intact = storage.ListFiles(directory).LastOrDefault(IsIntactSnapshot);
        return new LogFolder(storage, directory).ReadFrom(
            ReplaySnapshot(storage, directory, intact is null ? [] : [intact], isWanted, replay),
            batch => replay(MetadataBatches.Decode(batch, isWanted).Records));

        bool IsIntactSnapshot(string name)
        {
            using IStorageFile? file =
                SnapshotStore.TryParse(name, out _) ? storage.Open($"{directory}/{name}", StorageOpenMode.Read) : null;
            return file is not null && SnapshotFileReader.IsComplete(file);
        }
    }

    private static LogPoint ReplaySnapshot(
        IStorage storage, string directory, IReadOnlyList<string> names, Func<ReadOnlySpan<byte>, bool>? isWanted,
        Action<IReadOnlyList<IMetadataRecord>> replay)
    {
        foreach (string name in names.Reverse())
        {
            // Skip the snapshot at offset 0, which formatting has written, because the log repeats its records.
            if (SnapshotStore.TryParse(name, out LogPoint id) && id.EndOffset > 0)
            {
                using SnapshotFileReader snapshot =
                    new(id, storage.Open($"{directory}/{name}", StorageOpenMode.Read)) { IsWanted = isWanted };
                while (snapshot.ReadBatch() is { } records)
                {
                    replay(records);
                }

                return id;
            }
        }

        return new LogPoint(0, 0);
    }
}
