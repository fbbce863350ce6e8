using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Security;

/// <summary>Stores a logout from the console among the <see cref="Logouts"/>.</summary>
internal sealed class LogoutControl(ControllerState state)
{
    /// <summary>Responds with an end offset that includes the logout.</summary>
    /// <param name="nextOffset">The offset of the next record.</param>
    public ControllerDecision Store(LogoutData session, long nextOffset)
    {
        List<VersionedRecord> records = new Logouts(state.Image.Mirrors).Add(session, state.ExpiryClockMs())
            .ConvertAll(static change => CopyRecords.Record(change.Key, change.Value));
        long end = records.Count > 0 ? nextOffset + records.Count : state.Image.Provenance.EndOffset;
        AssignReplicasToDirsResponse response = new() { UnknownTags = OwnMessages.Logout.Response.ToFields(end) };
        return new ControllerDecision(records, response, IsAtomic: false);
    }
}
