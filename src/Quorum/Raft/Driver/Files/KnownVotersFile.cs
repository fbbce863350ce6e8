using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>A second copy of the newest dynamic voters, outside the metadata log. It tells a node with a damaged log
/// whether other voters have the log, and at which addresses. Elections and commits never use this file.</summary>
internal sealed class KnownVotersFile(IStorage storage, string directory)
{
    private readonly string _path = directory + "/kraftsharp-voters";
    private VoterSet? _written;

    /// <summary>Returns null if the file is missing or damaged.</summary>
    public VoterHistory? Read(string listenerName) =>
        RecordBatchView.TryParse(ReadBytes(), out RecordBatchView batch) && batch.IsCrcValid()
            ? VoterRecords.Replay(new VoterHistory(VoterSet.Empty), batch, null, listenerName)
            : null;

    /// <summary>Adds the other voters to the bootstrap servers, which a replica asks for the leader.</summary>
    public RaftOptions AddAsServers(RaftOptions options) =>
        options.WithServers(Read(options.ControllerListenerName)?.Current ?? VoterSet.Empty);

    /// <summary>Writes the voters if they are from the log and have changed.</summary>
    public void Update(VoterHistory voters)
    {
        if (voters.Offset is >= 0 and long offset && !ReferenceEquals(voters.Current, _written))
        {
            _written = voters.Current;
            byte[] batch = MetadataBatches.Voters(new LogPoint(0, offset), 0, voters.Current, null);
            if (!batch.AsSpan().SequenceEqual(ReadBytes()))
            {
                storage.WriteAtomically(_path, batch);
            }
        }
    }

    private byte[] ReadBytes() => storage.FileExists(_path) ? storage.ReadAllBytes(_path) : [];
}
