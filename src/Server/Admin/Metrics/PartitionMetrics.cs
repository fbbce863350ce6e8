using System.Globalization;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Metrics of this node's replicas, logs and leader partitions.</summary>
internal sealed class PartitionMetrics : IMetricsSource, IMetadataSubscriber
{
    private const string Manager = "kafka_server_replicamanager_";
    private const string Log = "kafka_log_log_";

    private readonly KafkaNode _node;
    private readonly EffectiveConfigs _configs;
    private long _shrinks;
    private long _expands;

    public PartitionMetrics(KafkaNode node, EffectiveConfigs configs)
    {
        _node = node;
        _configs = configs;
        node.Subscribe(this);
    }

    /// <summary>Counts ISR changes of the partitions that this node leads.</summary>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        foreach (TopicDelta topic in delta.Topics.Changed.Values)
        {
            foreach (PartitionChange change in topic.Partitions.Values)
            {
                if (change.Before is not { } before || change.After.Leader != _node.Config.NodeId)
                {
                    continue;
                }

                if (change.After.Isr.Length < before.Isr.Length)
                {
                    Interlocked.Increment(ref _shrinks);
                }
                else if (change.After.Isr.Length > before.Isr.Length)
                {
                    Interlocked.Increment(ref _expands);
                }
            }
        }
    }

    public void Write(MetricsSink sink)
    {
        if (_node.Replicas is not { } replicas)
        {
            return;
        }

        IReadOnlyList<Partition> all = replicas.Partitions;
        List<Partition> led = [.. all.Where(partition => partition.View.IsLeader)];
        WriteOffline(sink, replicas, all);
        Predicate<string> hasSeries = PartitionSeries.Of(_node);
        List<Partition> shown = [.. all.Where(partition => hasSeries(partition.TopicPartition.Topic))];
        WriteIsr(sink, shown, led);
        WriteLogs(sink, shown);
        sink.Gauge(Manager + "produceridcount", "Producer ids, counted once for each replica here that knows them.",
            all.Sum(partition => (long)partition.Log.Producers.Count));
        sink.Gauge("kafka_server_kafkaserver_brokerstate", "1 starting, 2 recovering, 3 running, 6 and 7 stopping.",
            _node.BrokerState ?? 0);
        sink.Gauge("kafka_server_fetchsessioncache_numincrementalfetchsessions", "Fetch sessions.",
            replicas.Sessions.Count);
    }

    private void WriteOffline(MetricsSink sink, ReplicaManager replicas, IReadOnlyList<Partition> all)
    {
        List<DiskState> disks = [.. _node.Disks];
        int failedDisks = disks.Count(disk => !disk.IsOnline);

        // The replicas of a failed directory are assigned to this broker but have no Partition object.
        int lost = failedDisks == 0 ? 0 : replicas.Image.Topics.ById.Values.Sum(topic => topic.Partitions.Count(one =>
            one.Value.Replicas.Contains(_node.Config.NodeId) && replicas.Get(topic.Id, one.Key) is null));
        sink.Gauge(Manager + "partitioncount", "Replicas on this node, offline ones included.", all.Count + lost);
        sink.Gauge(Manager + "offlinereplicacount", "Replicas here whose disk failed.",
            lost + all.Count(partition => partition.Log.IsOffline));
        sink.Gauge("kafka_log_logmanager_offlinelogdirectorycount", "Log directories that failed.", failedDisks);
        PerDisk("kafka_log_logmanager_logdirectoryoffline", "1 for a log directory that failed.",
            disk => disk.IsOnline ? 0 : 1);
        disks.RemoveAll(disk => !disk.IsOnline);
        PerDisk("kraftsharp_log_directory_capacity_bytes", "The size of the volume.", disk => disk.TotalBytes);
        PerDisk("kraftsharp_log_directory_full", "1 while new records are refused for lack of space.",
            disk => disk.IsBelowReserve ? 1 : 0);
        PerDisk("kraftsharp_log_directory_free_bytes", "The usable space on the volume.", disk => disk.FreeBytes);
        PerDisk("kraftsharp_log_directory_damaged_logs", "Replicas with known corrupt or lost records.",
            disk => disk.Damaged?.Count ?? 0);

        void PerDisk(string name, string help, Func<DiskState, long> value)
        {
            MetricFamily family = sink.Begin(name, "gauge", help, "logdirectory");
            disks.ForEach(disk => family.Add(value(disk), disk.Path));
        }
    }

    private void WriteIsr(MetricsSink sink, IReadOnlyList<Partition> all, IReadOnlyList<Partition> led)
    {
        MetadataImage image = _node.Image;
        int underReplicated = 0;
        HashSet<Partition> underMinIsr = [], atMinIsr = [];
        foreach (Partition partition in led)
        {
            string topic = partition.TopicPartition.Topic;
            if (image.Topics.Partition(topic, partition.TopicPartition.Partition) is { } state)
            {
                int minIsr = _configs.MinInsyncReplicas(image.Configs, topic);
                underReplicated += state.IsUnderReplicated() ? 1 : 0;
                if (state.IsUnderMinIsr(minIsr))
                {
                    underMinIsr.Add(partition);
                }
                else if (state.IsAtMinIsr(minIsr))
                {
                    atMinIsr.Add(partition);
                }
            }
        }

        sink.Gauge(Manager + "leadercount", "Partitions that this node leads.", led.Count);
        sink.Gauge(Manager + "underreplicatedpartitions", "Partitions led here with replicas not in sync.",
            underReplicated);
        sink.Gauge(Manager + "underminisrpartitioncount",
            "Partitions led here with fewer in-sync replicas than min.insync.replicas.", underMinIsr.Count);
        sink.Gauge(Manager + "atminisrpartitioncount",
            "Partitions led here with exactly min.insync.replicas in sync.", atMinIsr.Count);
        Gauge(sink, all, "kafka_cluster_partition_replicascount", "The number of replicas; 0 on a follower.",
            partition => partition.View.IsLeader ? partition.View.Replicas.Count : 0);
        Gauge(sink, all, "kafka_cluster_partition_underminisr", "1 on a leader below min.insync.replicas.",
            partition => underMinIsr.Contains(partition) ? 1 : 0);
        Gauge(sink, all, "kafka_cluster_partition_atminisr", "1 on a leader at exactly min.insync.replicas.",
            partition => atMinIsr.Contains(partition) ? 1 : 0);
        sink.Counter(Manager + "isrshrinks_total", "Replicas that left an ISR here.", Interlocked.Read(ref _shrinks));
        sink.Counter(Manager + "isrexpands_total", "Replicas that joined an ISR here.", Interlocked.Read(ref _expands));
    }

    private static void WriteLogs(MetricsSink sink, IReadOnlyList<Partition> all)
    {
        Gauge(sink, all, Log + "size", "The log size in bytes.", partition => partition.Log.SizeBytes);
        Gauge(sink, all, Log + "logstartoffset", "The first offset of a log.",
            partition => partition.Log.LogStartOffset);
        Gauge(sink, all, Log + "logendoffset", "The offset after the last record.",
            partition => partition.Log.LogEndOffset);
    }

    private static void Gauge(
        MetricsSink sink, IReadOnlyList<Partition> partitions, string name, string help,
        Func<Partition, double> value)
    {
        MetricFamily family = sink.Begin(name, "gauge", help, "topic", "partition");
        foreach (Partition partition in partitions)
        {
            family.Add(
                value(partition), partition.TopicPartition.Topic,
                partition.TopicPartition.Partition.ToString(CultureInfo.InvariantCulture));
        }
    }
}
