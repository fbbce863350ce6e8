using KRaftSharp.Broker.Coordination;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>The working state of one heartbeat in <see cref="StreamsHeartbeats"/>.</summary>
/// <param name="before">The member before the heartbeat.</param>
/// <param name="member">The member with the heartbeat's metadata applied and its tasks unchanged.</param>
/// <param name="replaced">The former static member whose place the sender takes, or null.</param>
internal sealed class StreamsHeartbeatContext(
    StreamsGroup group, StreamsGroupHeartbeatRequest request, StreamsMember before, StreamsMember member,
    StreamsMember? replaced)
{
    public StreamsGroup Group => group;

    public StreamsGroupHeartbeatRequest Request => request;

    public bool IsJoining => request.MemberEpoch == 0;

    public StreamsMember Before => before;

    public StreamsMember Member => member;

    public StreamsMember? Replaced => replaced;

    public ConfiguredTopology? Topology { get; set; }

    public int ValidatedTopologyEpoch { get; set; } = -1;

    public long Hash { get; set; }

    /// <summary>True if an input of the assignment changed.</summary>
    public bool IsNewEpoch { get; set; }

    /// <summary>True if the response includes the member's tasks.</summary>
    public bool SendsTasks { get; set; }

    public List<CoordinatorRecord> Records { get; } = [];

    public List<StreamsGroupHeartbeatResponse.StatusValue> Statuses { get; } = [];

    public void AddStatus(StreamsStatus status, string detail) => Statuses.Add(
        new StreamsGroupHeartbeatResponse.StatusValue { StatusCode = (sbyte)status, StatusDetail = detail });
}
