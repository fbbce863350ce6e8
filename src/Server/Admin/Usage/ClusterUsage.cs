using System.Collections.Concurrent;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>The recent sizes and rates of the topics and groups of all brokers, for the lists of the console and the
/// CLI. Each broker's figures are one <see cref="CachedSample{T}"/> that all callers share. Thread-safe.</summary>
internal sealed class ClusterUsage(AdminServices services)
{
    // A request for one group samples all groups of its coordinator. So a sample of 500 groups is reused for 5 seconds,
    // and any sample for at most 10.
    private const double GroupsPerSecond = 100;
    private const double MaxGroupAgeSeconds = 10;

    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<int, CachedSample<NodeUsage>> _brokers = new();

    /// <param name="costFactor">See <see cref="CachedSample{T}.GetAsync"/>.</param>
    public async Task<NodeUsage> OfAsync(int broker, int costFactor = 4) =>
        await _brokers.GetOrAdd(broker, CreateSample).GetAsync(costFactor) ?? new NodeUsage(broker, null, null);

    public Task<NodeUsage[]> OfAllAsync() => Task.WhenAll(services.Kafka.AliveBrokers.Select(id => OfAsync(id)));

    /// <summary>Returns the figures of a group's coordinator, or of all brokers if that is not known.</summary>
    public async Task<NodeUsage[]> OfGroupAsync(string group) =>
        await FindAsync(services.Kafka.AliveBrokers.Select(id => _brokers.GetOrAdd(id, CreateSample)), group) is { } one
            ? [one]
            : await OfAllAsync();

    /// <summary>Returns the sample that has a group, and renews no other. Null for a new or moved group.</summary>
    internal static async Task<NodeUsage?> FindAsync(IEnumerable<CachedSample<NodeUsage>> samples, string group)
    {
        foreach (CachedSample<NodeUsage> sample in samples)
        {
            if (WithGroup(sample.Recent(double.MaxValue)) is { Groups.Length: var count })
            {
                double maxAge = Math.Min(count / GroupsPerSecond, MaxGroupAgeSeconds);
                return WithGroup(sample.Recent(maxAge) ?? await sample.GetAsync());
            }
        }

        return null;

        NodeUsage? WithGroup(NodeUsage? usage) => usage?.Groups?.Any(one => one.Id == group) == true ? usage : null;
    }

    private CachedSample<NodeUsage> CreateSample(int broker)
    {
        GroupTracks tracks = new(services.Time);
        if (broker == services.Node.Config.NodeId)
        {
            TopicSampler topics = new(services.Node, services.Time);
            return new(
                async () => new NodeUsage(broker, topics.Take(), await GroupsAsync(broker, tracks)), services.Time);
        }

        // If another broker's admin endpoint does not respond, its topics stay unknown. Its groups can still be read
        // over the Kafka protocol.
        return new(
            async () => await services.Peers.TryGetAsync(
                broker, "/v1/node/usage", UsageJson.Default.NodeUsage, PeerTimeout) is { } usage && usage.Node == broker
                ? usage
                : new NodeUsage(broker, null, await GroupsAsync(broker, tracks)),
            services.Time);
    }

    /// <returns>Null if the coordinator does not respond.</returns>
    private async Task<GroupUsage[]?> GroupsAsync(int broker, GroupTracks tracks)
    {
        try
        {
            GroupSample sample = await services.GroupSampler.TakeAsync(broker);
            var members = await services.GroupSampler.MembersAsync(sample.Groups);
            UncommittedPart[] uncommitted = await services.GroupSampler.UncommittedAsync(sample, members);
            return Array.ConvertAll(
                tracks.Add(sample.Groups, sample.Positions, sample.Ends, uncommitted),
                one => tracks.WithMembers(one, [.. members[one.Id]]));
        }
        catch (AdminHttpException)
        {
            return null;
        }
    }
}
