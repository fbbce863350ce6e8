using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>Answers <c>safe-to-restart</c>: it finds what would break if a node were stopped now.</summary>
/// <remarks>It checks the quorum's majority, the partitions that would lose their leader or fall below
/// min.insync.replicas, the logins of the nodes that stay, and whether the node could start again with its files as
/// they are now. The result also says which findings to wait for. A follower that is catching up is worth waiting for,
/// but a partition with only one replica is not.</remarks>
internal static class RestartCheck
{
    private static readonly TimeSpan SlowQuorum = TimeSpan.FromSeconds(2);

    /// <summary>Returns null for an unknown node.</summary>
    public static async Task<HealthResult?> RunAsync(AdminServices services, int id)
    {
        Reachability reach = await services.Watch.LookAsync();
        if (reach.Outage is { } outage)
        {
            // Without an active controller, nothing would move the node's partitions, and the outdated metadata cannot
            // tell what else would fail.
            HealthReason[] lost = [HealthCodes.Quorum.Finding(outage.Message, [])];
            return HealthResult.Of(lost) with { Outage = outage, WaitFor = lost };
        }

        Task<(HealthReason[] WaitFor, IEnumerable<HealthReason> Warnings)>? asking = null;
        IReadOnlyList<HealthReason> quorum = [];
        if (reach.Voters.Contains(id))
        {
            // This call hangs if this node's password is outdated, and the caller should learn that cause.
            Task<QuorumData?> describing = QuorumCalls.TryDescribeAsync(services.Kafka);
            await ((Task)describing).WaitAsync(SlowQuorum, services.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!describing.IsCompleted && await (asking = AskNodesAsync(services, reach, id)) is ([_, ..] causes, _))
            {
                return HealthResult.Of(causes) with { WaitFor = causes };
            }

            quorum = ClusterHealth.CheckVoterRestart(
                await describing, services.Image.Cluster, id,
                services.Node.Config.GetInt("controller.quorum.fetch.timeout.ms"), reach.IsUnreachable);
        }
        else if (services.Image.Cluster.Broker(id) is null)
        {
            return null;
        }

        MetadataImage image = services.Image;
        IReadOnlyList<HealthReason> failing = ClusterHealth.CheckRestart(image, services.Effective, id);
        IReadOnlyList<HealthReason> awaited =
            ClusterHealth.AwaitedReplicas(image, services.Effective, id, reach.IsUnreachable);

        // A quorum of one or two voters always loses its majority when one stops, so waiting would not help.
        HealthReason[] waitFor = [.. awaited, .. reach.Voters.Count > 2 ? quorum : []];

        // A caller asks each second while it waits, so the nodes read their files only when that wait is over.
        (HealthReason[] logins, IEnumerable<HealthReason> warnings) =
            waitFor.Length == 0 ? await (asking ?? AskNodesAsync(services, reach, id)) : ([], []);
        HealthReason[] reasons =
        [
            .. ClusterHealth.CheckAbsence(image, id, reach.Unreachable.FirstOrDefault(one => one.Node == id)),
            .. failing.Count > 0 ? failing : awaited, .. quorum, .. logins, .. warnings,
        ];
        return HealthResult.Of(reasons) with { WaitFor = [.. waitFor, .. logins] };
    }

    private static async Task<(HealthReason[] WaitFor, IEnumerable<HealthReason> Warnings)> AskNodesAsync(
        AdminServices services, Reachability reach, int id)
    {
        using IDisposable scope = AdminCaller.AsNode();
        Task ownCheck = services.CheckNextStartAsync();
        (NodeSample[] others, int[] silent, _) = await services.Samples.CollectAsync(reach, checksNextStart: true);
        await ownCheck;
        NodeSample[] samples = [.. others, services.Sample()];
        return (
            [.. TakeoverCheck.Run(id, samples, services.Image.Cluster, reach, services.Node.Config)],
            Array.Find(samples, one => one.Node == id)?.NextStart is { } warning
                ? [FailureCodes.RestartWouldFail.Finding($"Node {id}: {warning}", [])]
                : SilenceHealth.Reasons(silent.Where(one => one == id)));
    }
}
