using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>Builds the Kafka requests that carry some of the <see cref="OwnMessages"/> as a tagged field. Each request
/// is otherwise empty or harmless, so a node that does not know the field changes nothing, and sends a small response.
/// </summary>
public static class OwnRequests
{
    public const string AllTopics = "*";

    public static DescribeLogDirsRequest Tiers(string? topic) =>
        new() { Topics = [], UnknownTags = OwnMessages.Tiers.ToFields(topic ?? AllTopics) };

    public static DescribeLogDirsRequest TierIncarnation() =>
        new() { Topics = [], UnknownTags = OwnMessages.TierIncarnation.ToFields(true) };

    public static DescribeLogDirsRequest Verify(VerifyData step) =>
        new() { Topics = [], UnknownTags = OwnMessages.Verify.ToFields(step) };

    public static DescribeLogDirsRequest AcceptLoss(AcceptLossData request) =>
        new() { Topics = [], UnknownTags = OwnMessages.AcceptLoss.ToFields(request) };

    public static DescribeLogDirsRequest WritesDuringMoves() =>
        new() { Topics = [], UnknownTags = OwnMessages.WritesDuringMoves.ToFields(true) };

    public static ListPartitionReassignmentsRequest OfflinePartitions(int timeoutMs, int maxPartitions) => new()
    {
        TimeoutMs = timeoutMs,
        Topics = [],
        UnknownTags = OwnMessages.OfflinePartitions.ToFields(new() { MaxPartitions = maxPartitions }),
    };

    /// <remarks>The request deletes a credential of the invalid mechanism 0. That changes nothing, and gives the
    /// response a result in which an error can stand.</remarks>
    public static AlterUserScramCredentialsRequest UserRemoval(UserRemovalData removal) => new()
    {
        Deletions = [new() { Name = removal.User, Mechanism = 0 }],
        UnknownTags = OwnMessages.UserRemoval.ToFields(removal),
    };

    public static DescribeUserScramCredentialsRequest UserLogins(UserLoginsData logins) =>
        new() { Users = [new() { Name = logins.User }], UnknownTags = OwnMessages.UserLogins.ToFields(logins) };
}
