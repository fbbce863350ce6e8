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
        long next = 0;
        foreach (string name in storage.ListFiles(directory).Reverse())
        {
            // The log repeats the records of the snapshot that formatting wrote.
            if (SnapshotStore.TryParse(name, out LogPoint id) && id.EndOffset > 0)
            {
                using SnapshotFileReader snapshot = new(id, storage.Open($"{directory}/{name}", StorageOpenMode.Read));
                while (snapshot.ReadBatch() is { } records)
                {
                    replay(records);
                }

                next = id.EndOffset;
                break;
            }
        }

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
}
