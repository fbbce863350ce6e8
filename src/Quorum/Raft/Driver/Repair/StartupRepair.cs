using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Driver.Files;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Raft.Driver.Repair;

/// <summary>Leaves only intact files in the metadata folder, and keeps the others in a subfolder.</summary>
/// <remarks>After a crash at any step, the next start finds the remaining damage and continues.</remarks>
internal sealed class StartupRepair(RaftOptions options, IStorage storage, MetadataCheck check)
{
    // The folder for the damaged files. It lies inside the metadata folder, because Apache Kafka does not start with an
    // unknown folder beside that one.
    private string Kept => field ??= Enumerable.Range(1, int.MaxValue)
        .Select(number => $"{check.Directory}/damaged_{number}").First(path => !storage.DirectoryExists(path));

    /// <summary>Repairs the folder, unless that would lose the only copy of some records.</summary>
    /// <exception cref="StorageException">The only voter has lost records. No file was changed.</exception>
    public void RunOrRefuse(ILogger logger)
    {
        if (check.HasLostRecords && check.IsOnlyVoter())
        {
            throw new StorageException($"The cluster's metadata is corrupt: {check.Damage}. Node {options.NodeId} is "
                + "the only voter, so it cannot copy the metadata from another one. Nothing was deleted. Run "
                + "'kraftsharp storage recover-quorum' with this node's configuration: with --from and a copy of "
                + $"{MetadataLog.DirectoryName} from a broker or a backup, or without --from to give up all changes "
                + $"from offset {check.Log.End.EndOffset} on.");
        }

        Run();
        if (check.Damage is { } damage)
        {
            string kept = storage.DirectoryExists(Kept) ? $" The corrupt files are kept in {Kept}." : "";
            logger.DamageAtStart(options.NodeId, damage, check.HasLostRecords
                ? $"This node copies the records from the leader.{kept}"
                : $"This node continues with its intact files.{kept}");
        }
    }

    public void Run()
    {
        // Copy the damaged files first, because the next step can overwrite a damaged quorum-state.
        foreach (string path in check.DamagedFiles)
        {
            KeepCopy(path);
        }

        QuorumStateFile state = new(storage, check.Directory);
        if (check.HasLostRecords)
        {
            // Store the amnesia before the log is truncated. The truncation removes the evidence of the loss, so after
            // a crash the next start would trust the shortened log.
            VoterHistory voters = check.NewestVoters();
            ElectionState marked = check.State with { Amnesia = Amnesia.LostRecords };
            state.Write(marked, options.Voters, voters.Offset is null ? (short)0 : RaftOptions.MaxKRaftVersion);
            new KnownVotersFile(storage, check.Directory).Update(voters);
        }

        foreach (string path in check.DamagedFiles.Where(path => path != state.Path || !check.HasLostRecords))
        {
            storage.Delete(path);
        }

        RepairSegments(check.Log, check.Folder);
    }

    private void RepairSegments(MetadataSurvey log, LogFolder folder)
    {
        IReadOnlyList<BatchRun> intact = log.Intact;
        foreach (long segment in folder.Segments.Reverse())
        {
            string path = folder.PathOf(segment);
            BatchRun[] runs = [.. intact.Where(run => run.Segment == segment)];
            if (runs.Length == 0)
            {
                if (segment != log.End.EndOffset || folder.SizeOf(segment) > 0)
                {
                    Remove(path);
                }
            }
            else if (runs[0].Position > 0)
            {
                string rest = folder.PathOf(runs[0].BaseOffset);
                FileCopy.Write(storage, path, rest + ".tmp", runs[0].Position, runs[^1].EndPosition);
                storage.Rename(rest + ".tmp", rest);
                storage.SyncDirectory(check.Directory);
                Remove(path);
            }
            else if (runs[^1].EndPosition < folder.SizeOf(segment))
            {
                Shorten(path, runs[^1].EndPosition);
            }
        }

        if (log.HasEpochsBefore(intact is [var first, ..] ? first.BaseOffset : log.End.EndOffset))
        {
            storage.Delete(folder.EpochsPath); // loading rebuilds it
        }
    }

    private void Remove(string path)
    {
        if (check.Damage is null)
        {
            storage.Delete(path); // never flushed, or replaced by the leader's snapshot
        }
        else
        {
            storage.Rename(path, KeptPathOf(path));
            storage.SyncDirectory(Kept);
        }

        storage.SyncDirectory(check.Directory);
    }

    private void Shorten(string path, long length)
    {
        if (check.Damage is not null)
        {
            KeepCopy(path);
        }

        using IStorageFile file = storage.Open(path, StorageOpenMode.Existing);
        file.Truncate(length);
        file.Flush();
    }

    private void KeepCopy(string path)
    {
        FileCopy.Write(storage, path, KeptPathOf(path));
        storage.SyncDirectory(Kept);
        storage.SyncDirectory(check.Directory);
    }

    private string KeptPathOf(string path)
    {
        storage.CreateDirectory(Kept);
        return Kept + path[path.LastIndexOf('/')..];
    }
}
