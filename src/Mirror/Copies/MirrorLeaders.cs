using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Mirror.Fetching;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Writing;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>A broker's part of all mirrors: copies the partitions that it leads, and reports them. Thread-safe.
/// </summary>
internal sealed class MirrorLeaders(MirrorServices services, ReplicaManager replicas) : IPartitionObserver, IDisposable
{
    private const int MetadataWaitMs = 2000;

    private readonly Lock _lock = new();
    private readonly FetchBudget _budget = new();
    private readonly Dictionary<string, MirrorLink> _links = [];
    private readonly Dictionary<Partition, MirroredPartition> _led = [];
    private bool _isClosed;

    public MirrorServices Services => services;

    public ReplicaManager Replicas => replicas;

    public CopyWriter Writer { get; } = new(replicas, services.Logger);

    public bool Observes(string topic) => replicas.Image.ClosedCopy(topic) is { Owner.IsRestore: false };

    public void OnBecameLeader(Partition partition, int leaderEpoch)
    {
        OnResigned(partition);
        MirrorsImage mirrors = services.Image.Mirrors;
        if (mirrors.Closed(partition.TopicId) is not { IsFollowing: true } copy
            || !mirrors.Definitions.TryGetValue(copy.Owner.Name, out MirrorDefinition? mirror))
        {
            return;
        }

        MirroredPartition led = new(partition, leaderEpoch, copy, services.NowMs)
        {
            Stored = mirrors.Partition(partition.TopicId, partition.TopicPartition.Partition),
        };
        lock (_lock)
        {
            _led[partition] = led;
            if (!_isClosed && !(_links.GetValueOrDefault(mirror.Name) is { } link && link.MirrorId == mirror.Id
                && link.TryAdd(led)))
            {
                link = _links[mirror.Name] = new MirrorLink(mirror, Writer, _budget, services);
                link.TryAdd(led);
                link.RunAsync().OwnedBy(services.Conditions.OwnerOf(MirrorLink.Failing, mirror.Name));
            }
        }
    }

    public void OnResigned(Partition partition)
    {
        lock (_lock)
        {
            if (_led.Remove(partition, out MirroredPartition? led))
            {
                _links.GetValueOrDefault(led.Topic.Owner.Name)?.Remove(led);
            }
        }
    }

    public void HighWatermarkMoved(Partition partition, long highWatermark)
    {
    }

    /// <summary>Describes the partitions of a topic that this node leads.</summary>
    public List<CopyReportData.Report> Describe(Uuid topicId) =>
        [.. LeadersOf(topicId).Select(partition => Describe(partition, inspected: null))];

    /// <summary>Returns null for a topic that lacks nothing, unless a mirror writes it.</summary>
    public CopyOriginData? OriginOf(string topic)
    {
        MetadataImage image = services.Image;
        if (!image.Topics.ByName.TryGetValue(topic, out Uuid id))
        {
            return null;
        }

        CopyOriginData origin =
            new TopicLacks(image.Mirrors, id).ToOrigin(index => replicas.Get(id, index)?.Log.LogStartOffset);
        if (image.Mirrors.Closed(id) is not { Owner.IsRestore: false } copy
            || !image.Mirrors.Definitions.TryGetValue(copy.Owner.Name, out MirrorDefinition? mirror))
        {
            // The topic is an original, so it has no lag, and may be copied back to a former source.
            origin.LedPartitions = LeadersOf(id).Count();
            return CopyOrigins.LacksOf(origin).Any() ? origin : null;
        }

        origin.Clusters = [.. ClusterIdentity.SourceOf(mirror).Entries.Union(copy.Upstream)];
        foreach (Partition partition in LeadersOf(copy.TopicId))
        {
            CopyReportData.Report report = Describe(partition, inspected: null);
            long ageMs = CompleteAgeMs(partition);
            origin.LedPartitions++;
            origin.CompleteAgeMs = Math.Max(origin.CompleteAgeMs, ageMs);
            origin.SilentMs = Math.Max(origin.SilentMs, copy.IsFollowing ? report.SilentMs : ageMs);
            origin.LagAgeMs = Math.Max(origin.LagAgeMs, copy.IsFollowing ? report.LagAgeMs : ageMs);
        }

        return origin;
    }

    /// <summary>Reports nothing if this node's metadata stays older than the question.</summary>
    public async Task<CopyReportData> RespondAsync(CopyQueryData query)
    {
        CopyReportData response = new();
        Backoff backoff = new(services.Time, 1, 50) { TimeoutMs = MetadataWaitMs };
        while (replicas.Image.Provenance.EndOffset < query.MetadataOffset)
        {
            if (!await backoff.WaitAsync())
            {
                return response;
            }
        }

        var kind = (CopyQuery)query.Kind;
        foreach (Partition partition in query.TopicIds.Distinct().SelectMany(LeadersOf))
        {
            if (kind == CopyQuery.Status)
            {
                response.Partitions.Add(Describe(partition, inspected: null));
            }
            else if (await Writer.InspectAsync(partition, aborts: kind == CopyQuery.Abort) is { } inspected)
            {
                response.Partitions.Add(Describe(partition, inspected));
            }
        }

        return response;
    }

    public void Dispose()
    {
        Writer.Close();
        List<MirrorLink> links;
        lock (_lock)
        {
            (_isClosed, links) = (true, [.. _links.Values]);
        }

        links.ForEach(static link => link.Close());
    }

    /// <remarks>A leader that has not caught up knows only the timestamp of its newest record.</remarks>
    private long CompleteAgeMs(Partition partition)
    {
        long wallClockMs = services.Time.WallClockMs();
        lock (_lock)
        {
            return _led.GetValueOrDefault(partition)?.CompleteAgeMs(services.NowMs)
                ?? wallClockMs - MirroredPartition.NewestTimestamp(partition.Log, wallClockMs);
        }
    }

    private IEnumerable<Partition> LeadersOf(Uuid topicId) =>
        from index in replicas.Image.Topics.ById.GetValueOrDefault(topicId)?.Partitions.Keys ?? []
        let partition = replicas.Get(topicId, index)
        where partition is { View.IsLeader: true }
        select partition;

    private CopyReportData.Report Describe(Partition partition, CopyReportData.Report? inspected)
    {
        lock (_lock)
        {
            return _led.GetValueOrDefault(partition)?.Describe(inspected, services.NowMs)
                ?? inspected ?? CopyWriter.OffsetsOf(partition);
        }
    }
}
