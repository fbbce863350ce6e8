namespace KRaftSharp.Quorum.Controller.State;

/// <summary>Says whether a registered controller still belongs to the cluster.</summary>
/// <remarks>A registration outlives its node. One that Kafka 3.9 left behind would forbid each higher metadata.version,
/// including the first that can remove a registration.</remarks>
internal enum Presence
{
    /// <summary>It is a voter, or has fetched the metadata log within broker.session.timeout.ms.</summary>
    Present,

    /// <summary>The active controller is so new that a running observer may not have found it yet.</summary>
    Unknown,

    Retired,
}
