namespace KRaftSharp.Client.Admin;

/// <summary>A group with its members.</summary>
public sealed record GroupDescription(string Id, GroupType Type)
{
    /// <summary>The group state, such as <c>Stable</c> or <c>Empty</c>.</summary>
    public string State { get; init; } = "";

    /// <summary>The protocol type of a classic group, such as <c>consumer</c> or <c>connect</c>; else empty.</summary>
    public string Protocol { get; init; } = "";

    /// <summary>The assignor; empty while a classic group has none.</summary>
    public string Assignor { get; init; } = "";

    /// <summary>The group epoch, which grows when members or subscriptions change; -1 for classic groups.</summary>
    public int Epoch { get; init; } = -1;

    /// <summary>The epoch of the target assignment; -1 for classic groups.</summary>
    public int AssignmentEpoch { get; init; } = -1;

    public IReadOnlyList<GroupMember> Members { get; init; } = [];
}
