namespace KRaftSharp.Quorum.Controller.State;

/// <summary>Says whether a registered controller still belongs to the cluster.</summary>
/// <remarks>A registration outlives its node. Say a controller of Kafka 3.9 was shut down for good. Its registration
/// would forbid each metadata.version that it does not support, including the first version in which a registration can
/// be removed. So an upgrade of features ignores the controllers that are <see cref="Retired"/>.</remarks>
internal enum Presence
{
    /// <summary>It is a voter, or has fetched the metadata log within broker.session.timeout.ms.</summary>
    Present,

    /// <summary>The active controller is so new that a running observer may not have found it yet.</summary>
    Unknown,

    /// <summary>It is no voter, and has not fetched the metadata log for a whole session.</summary>
    Retired,
}
