using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Joins the brokers' lists of groups or transactions, and tells whether the result is complete.</summary>
/// <remarks>Each broker lists only the groups of the partitions of <c>__consumer_offsets</c> that it leads. If one of
/// these partitions has no leader, no broker lists its groups, and none reports an error. A script would conclude that
/// they do not exist. So the client also checks that each partition of the coordinators' topic has a leader.</remarks>
internal static class Coordinators
{
    public const string GroupsTopic = "__consumer_offsets";
    public const string TransactionsTopic = "__transaction_state";

    /// <summary>Returns an error if a partition of the topic has no leader. The check succeeds for a user who may not
    /// describe the topic, because the response then omits it.</summary>
    /// <remarks>It asks for all topics. If it named the topic and the user may not describe it, the broker would log a
    /// denied access.</remarks>
    public static Task<Outcome> CheckAsync(AdminCalls calls, string topic, CancellationToken cancellation) =>
        calls.AnyAsync<MetadataResponse, Outcome>(
            new MetadataRequest { Topics = null, AllowAutoTopicCreation = false },
            response => Outcome.Of(response.ErrorCode, null, Check(
                topic,
                response.Topics.Where(one => one.Name == topic).SelectMany(one => one.Partitions)
                    .Where(one => one.LeaderId < 0).Select(one => one.PartitionIndex))),
            cancellation);

    /// <summary>Returns each id once, in order. While a coordinator moves, two brokers can list its ids.</summary>
    public static List<T> Join<T>(IEnumerable<IEnumerable<T>> lists, Func<T, string> idOf) =>
        [.. lists.SelectMany(list => list).DistinctBy(idOf).OrderBy(idOf, StringComparer.Ordinal)];

    public static Outcome Check(string topic, IEnumerable<int> leaderless)
    {
        string items = topic == GroupsTopic ? "the offsets of some groups" : "some transactions";
        return leaderless.Order().ToArray() is [var first, ..]
            ? new Outcome(ErrorCode.CoordinatorNotAvailable, $"{items} cannot be read: {topic}-{first} has no leader")
            : Outcome.Ok;
    }
}
