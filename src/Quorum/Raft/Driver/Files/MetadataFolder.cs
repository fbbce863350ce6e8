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
        long next = ReplaySnapshot(storage, directory, types: null, replay).EndOffset;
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

    /// <summary>Like <see cref="Replay"/>, but decodes only some types of records, and ends at a corrupt batch of the
    /// log. Returns the point up to which it has read.</summary>
    /// <exception cref="InvalidDataException">The snapshot or a record cannot be read.</exception>
    public static LogPoint ReplayOnly(
        short[] types, IStorage storage, string parentDirectory, Action<IReadOnlyList<IMetadataRecord>> replay)
    {
        string directory = $"{parentDirectory}/{MetadataLog.DirectoryName}";
        return new LogFolder(storage, directory).ReadFrom(
            ReplaySnapshot(storage, directory, types, replay),
            batch => replay(MetadataBatches.Decode(batch, types).Records));
    }

    private static LogPoint ReplaySnapshot(
        IStorage storage, string directory, short[]? types, Action<IReadOnlyList<IMetadataRecord>> replay)
    {
        foreach (string name in storage.ListFiles(directory).Reverse())
        {
            // The log repeats the records of the snapshot that formatting wrote.
            if (SnapshotStore.TryParse(name, out LogPoint id) && id.EndOffset > 0)
            {
                using SnapshotFileReader snapshot =
                    new(id, storage.Open($"{directory}/{name}", StorageOpenMode.Read)) { Types = types };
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
