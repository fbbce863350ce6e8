namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The identity and state of a member of any protocol, for its group's events.</summary>
/// <param name="Host">The address with a leading slash, as Kafka stores it.</param>
internal sealed record MemberFacts(string Id, string ClientId, string Host, string? InstanceId = null)
{
    public bool IsClassic { get; init; }

    /// <summary>True while the member waits for partitions or tasks that another member still holds.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>The name that events show for the member. The member id is the last choice, because it is random and
    /// tells an operator nothing.</summary>
    public string Name => InstanceId ?? (ClientId.Length > 0 ? ClientId : Id);
}
