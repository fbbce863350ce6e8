using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Balancing;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>Builds the overview and the health of the cluster, for the routes, the console and the tool. Takes less
/// than two seconds, whichever nodes are lost. Only a broker that runs and is slow can delay it.</summary>
internal sealed class Overview(AdminServices services)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMilliseconds(1700);
    private static readonly TimeSpan OutageLimit = TimeSpan.FromMilliseconds(500);

    /// <param name="checksNextStart">True to have each node read its files now, so that the health follows an edit at
    /// once. Otherwise it has the result of each node's last regular check.</param>
    public async Task<OverviewData> TakeAsync(bool checksNextStart = false)
    {
        using IDisposable scope = AdminCaller.AsNode();
        using CancellationTokenSource limit = new(TimeLimit, services.Time);
        Reachability reach = await services.Watch.LookAsync();
        bool isCurrent = reach.Outage is null;
        if (!isCurrent)
        {
            limit.CancelAfter(OutageLimit);
        }

        MetadataImage image = services.Image;
        PartitionCensus census = PartitionCensus.Of(image, services.Effective);
        Task<QuorumData?> describing = isCurrent
            ? WithinAsync(QuorumCalls.TryDescribeAsync(services.Kafka), limit.Token)
            : Task.FromResult<QuorumData?>(null);
        Task<OfflinePartitionsData?> offline = isCurrent && census.Offline.Count > 0
            ? WithinAsync(RecoveryCalls.TryDescribeAsync(services.Kafka, ClusterHealth.MaxExamples), limit.Token)
            : Task.FromResult<OfflinePartitionsData?>(null);
        Task<BrokerState[]> brokers = BrokersAsync(image, reach, limit.Token);
        Task ownCheck = checksNextStart ? services.CheckNextStartAsync() : Task.CompletedTask;
        (NodeSample[] others, int[] silent, int[] foreign) =
            await services.Samples.CollectAsync(reach, checksNextStart);
        await ownCheck;
        IReadOnlyList<NodeSample> samples = [.. others.Append(services.Sample()).OrderBy(sample => sample.Node)];
        QuorumData? quorum = await describing;
        HealthResult health = new HealthFacts
        {
            Reach = reach,
            Image = image,
            Configs = services.Effective,
            Samples = samples,
            Quorum = quorum,
            Silent = silent,
            NotValidating = foreign,
            WrongClocks = services.Node.WrongClocks,
            Offline = await offline,
        }.Judge();
        return new OverviewData(
            services.ClusterId, services.Node.Config.NodeId, services.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            image.Provenance.EndOffset, isCurrent ? reach.Leader : null, services.Node.Quorum.Leader.Epoch, quorum,
            await brokers,
            new CensusData(
                census.Topics, census.Partitions, census.Offline.Count, census.UnderReplicated.Count,
                census.UnderMinIsr.Count, census.NotPreferred, census.Reassigning, census.OfflineReplicas.Count),
            health with { Scans = ScanHealth.Scans(samples) },
            [.. samples.Where(one => one.Node == reach.Self || image.Cluster.Broker(one.Node) is not null)],
            services.Node.Quorum.KRaftVersion > 0,
            [.. from controller in image.Cluster.Controllers.Values
                from listener in controller.Listeners.Values
                select new ControllerAddress(controller.Id, listener.Name, listener.Host, listener.Port)]);
    }

    /// <summary>Returns the result of a call, or null if the time limit ends first.</summary>
    private static async Task<T?> WithinAsync<T>(Task<T?> call, CancellationToken limit)
        where T : class
    {
        await ((Task)call).WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return call.IsCompleted ? await call : null;
    }

    private static string StateOf(BrokerRegistration broker, Reachability reach) => broker switch
    {
        { IsFenced: true } => "fenced",
        _ when reach.IsUnreachable(broker.Id) => "unreachable",
        { InControlledShutdown: true } => "stopping",
        _ => "alive",
    };

    private Task<BrokerState[]> BrokersAsync(MetadataImage image, Reachability reach, CancellationToken limit)
    {
        Dictionary<int, (int Leads, int Keeps)> loads = Loads(image);
        return Task.WhenAll(image.Cluster.Brokers.Values.Select(async broker =>
        {
            (int leads, int keeps) = loads.GetValueOrDefault(broker.Id);
            ListenerEndpoint? endpoint = broker.Listeners.GetValueOrDefault(services.InterBrokerListener);
            string? admin = broker.IsFenced || reach.IsUnreachable(broker.Id)
                ? null
                : await WithinAsync(services.Peers.AddressOfAsync(broker.Id), limit);
            return new BrokerState(
                broker.Id, broker.Rack, endpoint?.Host, endpoint?.Port, StateOf(broker, reach), broker.Epoch, leads,
                keeps, admin, DownSince(broker, reach), NodeCluster.IsCordoned(image, broker));
        }));
    }

    private long? DownSince(BrokerRegistration broker, Reachability reach)
    {
        if (!broker.IsFenced || reach.Unreachable.FirstOrDefault(one => one.Node == broker.Id) is not { } lost)
        {
            return null;
        }

        // The time since which this node cannot reach the broker is too late if this node started after the broker
        // stopped. The metadata record that fenced the broker is older then, so take the earlier of the two.
        return services.Tail.Last(int.MaxValue, onlyDecisions: true, [nameof(BrokerRegistrationChangeRecord)])
            .Where(entry => entry.Record is BrokerRegistrationChangeRecord { Fenced: 1 } change
                && change.BrokerId == broker.Id)
            .TakeLast(1).Select(entry => entry.TimestampMs).Append(lost.SinceMs).Min();
    }

    private static Dictionary<int, (int Leads, int Keeps)> Loads(MetadataImage image)
    {
        Dictionary<int, (int Leads, int Keeps)> loads = [];
        foreach (PartitionRegistration partition in
            image.Topics.ById.Values.SelectMany(topic => topic.Partitions.Values))
        {
            foreach (int id in partition.Replicas)
            {
                (int leads, int keeps) = loads.GetValueOrDefault(id);
                loads[id] = (leads + (partition.Leader == id ? 1 : 0), keeps + 1);
            }
        }

        return loads;
    }
}
