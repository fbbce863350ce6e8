using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>The state machine of a group member. It has no clock, task or connection.</summary>
/// <remarks>The driver calls one method at a time. It runs the actions from <see cref="Next"/> and reports their
/// results. The application runs the steps from <see cref="TakeStep"/>.</remarks>
internal interface IMembership
{
    /// <summary>The identity for offset commits.</summary>
    ConsumerGroupMetadata Metadata { get; }

    /// <summary>Returns the error that ended the membership, or null. A transient error is returned only once, and the
    /// next poll joins the group again.</summary>
    KafkaException? TakeFailure();

    /// <summary>Replaces the subscription. With an empty one, the member does not join.</summary>
    void Subscribe(GroupSubscription subscription);

    /// <summary>Records the start of a poll. The poll interval restarts at <see cref="OnPollEnded"/>.</summary>
    /// <returns>True if the driver must be woken.</returns>
    bool OnPollStarted(long nowMs);

    void OnPollEnded(long nowMs);

    /// <summary>Checks if new metadata requires a rebalance.</summary>
    void OnView(ClusterView view);

    /// <summary>Returns the next action, or null to wait for an event or for <paramref name="nextMs"/>.</summary>
    GroupAction? Next(long nowMs, out long nextMs);

    /// <summary>Handles the response to a request, or its transport error.</summary>
    void OnResponse(GroupAction.Send sent, IApiMessage? response, ErrorCode error, string? reason, long nowMs);

    /// <summary>Handles the assignor's result: an assignment, or null and a reason.</summary>
    void OnAssigned(
        GroupAction.Assign requested, IReadOnlyDictionary<string, List<TopicPartition>>? assignment, ClusterView view,
        string? reason);

    /// <summary>Handles a lookup of topic names. An incomplete lookup is retried after a backoff.</summary>
    void OnResolved(ClusterView view, bool isComplete, long nowMs);

    /// <summary>Returns the application's next step. No further step is returned before
    /// <see cref="StepDone"/>.</summary>
    RebalanceStep? TakeStep();

    void StepDone(RebalanceStep step);

    /// <summary>Handles a rejected commit, which can indicate a missed rebalance.</summary>
    void OnCommitRejected(ErrorCode error, ConsumerGroupMetadata by);

    /// <summary>Leaves the group and returns the request to send, if any. Revoke the partitions first.</summary>
    /// <param name="isPermanent">False for a static member that will return.</param>
    GroupAction.Send? Leave(bool isPermanent);
}
