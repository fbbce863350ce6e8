using System.Globalization;
using KRaftSharp.Broker.Events;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Waiting;

namespace KRaftSharp.Testing;

/// <summary>Says what a test cluster is doing, for a wait that has timed out.</summary>
internal static class ClusterReport
{
    private const int MaxGroups = 10;
    private const int MaxEvents = 8;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static async Task<IEnumerable<string>> OfAsync(KafkaTestCluster cluster)
    {
        IReadOnlyList<Exception> failures = cluster.ServiceFailures;
        return
        [
            .. await GroupsAsync(cluster),
            .. cluster.Faults.InForce.Select(fault => $"the fault {fault}"),
            .. cluster.Nodes.Where(node => !node.IsRunning).Select(node => $"node {node.Id} is down"),
            .. failures.TakeLast(1).Select(last => $"failure {failures.Count} of the service was {last}"),
        ];
    }

    private static async Task<List<string>> GroupsAsync(KafkaTestCluster cluster)
    {
        using CancellationTokenSource limit = new(Timeout);
        List<string> lines = [];
        try
        {
            IReadOnlyList<GroupListing> groups = await cluster.Own.Admin.Groups.ListAsync(cancellation: limit.Token);
            foreach (string id in groups.Select(group => group.Id).Order(StringComparer.Ordinal).Take(MaxGroups))
            {
                lines.AddRange(
                    (await GroupStanding.ReadAsync(cluster.Own.NewGroupSource(), id, [], limit.Token)).Lines());
                lines.AddRange(StoryOf(cluster, id));
            }

            return lines.Count > 0 ? lines : ["the cluster has no group"];
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            string cause = error is KafkaException ? error.Message : "no response";
            return [.. lines, $"the groups cannot be read: {cause}"];
        }
    }

    private static IEnumerable<string> StoryOf(KafkaTestCluster cluster, string group) => cluster.Nodes
        .SelectMany(node => node.Node?.Watching.Events.Read(EventKinds.Group, EventKinds.Rebalance).Events ?? [])
        .Where(one => one.Group == group).OrderBy(one => one.TimeMs).TakeLast(MaxEvents)
        .Select(one => string.Create(
            CultureInfo.InvariantCulture,
            $"  {DateTimeOffset.FromUnixTimeMilliseconds(one.TimeMs):HH:mm:ss.fff} {one.Story()}"));
}
