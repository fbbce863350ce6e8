using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Faults;

/// <summary>A fault in the user's words. The test cluster, <c>dev</c> and the HTTP routes offer the same ones.
/// </summary>
/// <param name="Rule">The rule before its selectors.</param>
/// <param name="Fields">The fields of <see cref="FaultSpec"/> that it takes.</param>
internal sealed record FaultKind(string Name, string Meaning, FaultRule Rule, params string[] Fields)
{
    public static FaultKind RefuseWrites { get; } = new(
        "refuse-writes", "Refuse writes with an error",
        new(FaultEffect.Refuse) { Traffic = Traffic.Writes, Error = ErrorCode.PolicyViolation },
        "topic", "partition", "client", "times", "cause");

    public static FaultKind HoldWrites { get; } = new(
        "hold-writes", "Keep writes waiting until the fault is healed",
        new(FaultEffect.Hold) { Traffic = Traffic.Writes }, "topic", "partition", "client");

    public static FaultKind LoseAcknowledgement { get; } = new(
        "lose-ack", "Store a write, and close the connection before its acknowledgement",
        new(FaultEffect.LoseAcknowledgement, Times: 1) { Traffic = Traffic.Writes },
        "topic", "partition", "client", "times");

    public static FaultKind RefuseReads { get; } = new(
        "refuse-reads", "Refuse fetches, as for a missing permission",
        new(FaultEffect.Refuse) { Traffic = Traffic.Reads, Error = ErrorCode.TopicAuthorizationFailed },
        "topic", "partition", "client", "times");

    public static FaultKind RefuseCommits { get; } = new(
        "refuse-commits", "Refuse the commits of offsets, as for a missing permission",
        new(FaultEffect.Refuse) { Traffic = Traffic.Commits, Error = ErrorCode.GroupAuthorizationFailed },
        "group", "client", "times");

    public static FaultKind HoldCommits { get; } = new(
        "hold-commits", "Keep the commits of offsets waiting until the fault is healed",
        new(FaultEffect.Hold) { Traffic = Traffic.Commits }, "group", "client");

    public static FaultKind LoseCommitAcknowledgement { get; } = new(
        "lose-commit-ack", "Store a commit, and close the connection before its acknowledgement",
        new(FaultEffect.LoseAcknowledgement, Times: 1) { Traffic = Traffic.Commits }, "group", "client", "times");

    public static FaultKind CutClient { get; } = new(
        "cut-client", "Close each connection of a client at its next request", new(FaultEffect.DropRequest), "client");

    public static FaultKind CutNode { get; } = new(
        "cut-node", "Lose the traffic between a node and its peer, or all other nodes", new(FaultEffect.CutLink),
        "node", "peer");

    public static IReadOnlyList<FaultKind> All { get; } =
    [
        RefuseWrites, HoldWrites, LoseAcknowledgement, RefuseReads, RefuseCommits, HoldCommits,
        LoseCommitAcknowledgement, CutClient, CutNode,
    ];

    /// <summary>The causes for which a broker refuses a write. The first is the default.</summary>
    public static IReadOnlyList<(string Name, ErrorCode Error)> Causes { get; } =
    [
        ("policy", ErrorCode.PolicyViolation), ("not-enough-replicas", ErrorCode.NotEnoughReplicas),
        ("not-authorized", ErrorCode.TopicAuthorizationFailed), ("too-large", ErrorCode.MessageTooLarge),
        ("disk-error", ErrorCode.KafkaStorageError),
    ];
}
