using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Classic;

/// <summary>A member of a classic group, with its parked JoinGroup and SyncGroup responses.</summary>
internal sealed class ClassicMember(string id, string? instanceId, string clientId, string clientHost)
{
    public string Id => id;

    public string? InstanceId => instanceId;

    public string ClientId => clientId;

    public string ClientHost => clientHost;

    public int RebalanceTimeoutMs { get; set; }

    public int SessionTimeoutMs { get; set; }

    /// <summary>The key of the session's timer; null before the first renewal.</summary>
    public string? SessionKey { get; set; }

    public string ProtocolType { get; init; } = "";

    /// <summary>The protocols that the member supports, in its order of preference.</summary>
    public IReadOnlyList<ClassicProtocol> Protocols { get; set; } = [];

    public ReadOnlyMemory<byte> Assignment { get; set; }

    /// <summary>True until the member's first JoinGroup completes.</summary>
    public bool IsNew { get; set; }

    public DeferredResponse<JoinGroupResponse>? Join
    {
        get;
        set
        {
            if (Waiting is { } waiting && field is null != value is null)
            {
                waiting.Count += value is null ? -1 : 1;
            }

            field = value;
        }
    }

    /// <summary>The group's counter of parked joins, or null while the member is in no group.</summary>
    public WaitingJoins? Waiting
    {
        get;
        set
        {
            if (IsAwaitingJoin)
            {
                field?.Count -= 1;
                value?.Count += 1;
            }

            field = value;
        }
    }

    public DeferredResponse<SyncGroupResponse>? Sync { get; set; }

    public bool IsAwaitingJoin => Join is not null;

    public MemberFacts Facts => new(id, clientId, clientHost, instanceId) { IsClassic = true };

    public ReadOnlyMemory<byte> MetadataFor(string? protocol) =>
        Protocols.FirstOrDefault(offered => offered.Name == protocol)?.Metadata ?? default;

    /// <summary>True if the member has the same protocols, with the same metadata and order.</summary>
    public bool Matches(IReadOnlyList<ClassicProtocol> protocols)
    {
        if (protocols.Count != Protocols.Count)
        {
            return false;
        }

        for (int i = 0; i < protocols.Count; i++)
        {
            if (protocols[i].Name != Protocols[i].Name
                || !protocols[i].Metadata.Span.SequenceEqual(Protocols[i].Metadata.Span))
            {
                return false;
            }
        }

        return true;
    }
}
