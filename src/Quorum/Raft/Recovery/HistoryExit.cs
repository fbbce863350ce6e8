using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Quorum.Raft.Recovery;

/// <summary>Sets the metadata log of a stopped node aside, so that the node joins the history of the others.</summary>
/// <param name="directory">metadata.log.dir.</param>
public sealed class HistoryExit(IStorage storage, string directory)
{
    // The name does not have the form of a partition's folder, so a broker leaves this folder alone.
    private const string KeptName = "metadata_left_history";

    /// <summary>The folder to which the log moves.</summary>
    public string Kept { get; } = Enumerable.Range(1, int.MaxValue)
        .Select(number => $"{directory}/{KeptName}_{number}").First(path => !storage.DirectoryExists(path));

    public void Execute(VoterSet voters)
    {
        string own = $"{directory}/{MetadataLog.DirectoryName}", staged = $"{directory}/{KeptName}_scratch";

        // The new, empty folder says that the node has lost records. So the node never helps to bootstrap a new
        // cluster, whichever nodes start first.
        storage.CreateDirectory(staged);
        new QuorumStateFile(storage, staged).Write(
            QuorumStateFile.Missing with { Amnesia = Amnesia.LostRecords }, voters, kraftVersion: 0);
        storage.Rename(own, Kept);
        storage.Rename(staged, own);
        storage.SyncDirectory(directory);
    }
}
