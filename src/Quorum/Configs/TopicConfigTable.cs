namespace KRaftSharp.Quorum.Configs;

/// <summary>The configs of topics, from Kafka 4.4, and those that it lacks.</summary>
internal static class TopicConfigTable
{
    public static readonly ConfigKey[] Keys =
    [
        BrokerConfigs.Inherit("cleanup.policy", "log.cleanup.policy",
            "Cleanup of old segments: delete removes them by age and size, compact keeps the last value of each key. "
            + "Both can be combined. An empty list keeps all records."),
        BrokerConfigs.Inherit("compression.gzip.level", "compression.gzip.level"),
        BrokerConfigs.Inherit("compression.lz4.level", "compression.lz4.level"),
        BrokerConfigs.Inherit("compression.type", "compression.type"),
        BrokerConfigs.Inherit("compression.zstd.level", "compression.zstd.level"),
        BrokerConfigs.Inherit("delete.retention.ms", "log.cleaner.delete.retention.ms",
            "Retention time of tombstones in a compacted topic. Slower consumers can miss deletions."),
        new("errors.deadletterqueue.group.enable", ConfigType.Boolean, "false", null,
            "Allows share groups to use this topic as a dead letter queue."),
        BrokerConfigs.Inherit("file.delete.delay.ms", "log.segment.delete.delay.ms"),
        BrokerConfigs.Inherit("flush.messages", "log.flush.interval.messages"),
        new("flush.ms", ConfigType.Long, "9223372036854775807", new ConfigValidator.Range(0, null),
            "Maximum time that a record stays unflushed, if flush.messages is above 1.")
        { Synonyms = [new("log.flush.interval.ms"), new("log.flush.scheduler.interval.ms")] },
        new("follower.replication.throttled.replicas", ConfigType.List, "", new ConfigValidator.ThrottledReplicas(),
            "Replicas throttled on the follower side, as partition:broker pairs, or * for all."),
        BrokerConfigs.Inherit("index.interval.bytes", "log.index.interval.bytes",
            "Approximate number of log bytes between offset index entries."),
        new("internal.segment.bytes", ConfigType.Int, null, null,
            "Segment size for tests, which may be smaller than segment.bytes allows.")
        { IsInternal = true },
        // Hidden unless it is set, so that other topics are described as by Kafka.
        OwnConfigs.All[OwnConfigs.LeaderOnlyAcks] with
        {
            IsInternal = true,
            Synonyms = [new(OwnConfigs.LeaderOnlyAcks)],
        },
        new(TopicConfigs.DeletionProtection, ConfigType.Boolean, "false", null,
            "Makes the controller reject the deletion of this topic.")
        { IsInternal = true },
        new(TopicConfigs.LiftedRetention, ConfigType.Long, null, new ConfigValidator.Range(0, null),
            "The retention.ms that a restore has turned off. The controller removes it when the topic gets a "
            + "retention again.")
        { IsInternal = true },
        new("leader.replication.throttled.replicas", ConfigType.List, "", new ConfigValidator.ThrottledReplicas(),
            "Replicas throttled on the leader side, as partition:broker pairs, or * for all."),
        BrokerConfigs.Inherit("local.retention.bytes", "log.local.retention.bytes",
            "Bytes kept on local disk when older segments are in remote storage; -2 uses retention.bytes."),
        BrokerConfigs.Inherit("local.retention.ms", "log.local.retention.ms",
            "Time that segments stay on local disk when they are in remote storage; -2 uses retention.ms."),
        BrokerConfigs.Inherit("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
        BrokerConfigs.Inherit("max.decompressed.message.bytes", "max.decompressed.message.bytes"),
        BrokerConfigs.Inherit("max.message.bytes", "message.max.bytes"),
        BrokerConfigs.Inherit("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
        BrokerConfigs.Inherit("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
        BrokerConfigs.Inherit("message.timestamp.type", "log.message.timestamp.type"),
        BrokerConfigs.Inherit("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
        BrokerConfigs.Inherit("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
        BrokerConfigs.Inherit("min.insync.replicas", "min.insync.replicas"),
        BrokerConfigs.Inherit("preallocate", "log.preallocate"),
        BrokerConfigs.Inherit("remote.copy.lag.bytes", "log.remote.copy.lag.bytes",
            "Number of log bytes that may wait to be copied to remote storage; -1 "
            + "takes local.retention.bytes as the bound."),
        BrokerConfigs.Inherit("remote.copy.lag.ms", "log.remote.copy.lag.ms",
            "Time that a segment may wait to be copied to remote storage; -1 takes local.retention.ms as the bound."),
        new("remote.log.copy.disable", ConfigType.Boolean, "false", null,
            "Stops copying segments to remote storage. Existing remote segments stay readable."),
        new("remote.log.delete.on.disable", ConfigType.Boolean, "false", null,
            "Deletes the remote segments when remote storage is disabled."),
        new("remote.storage.enable", ConfigType.Boolean, "false", null,
            "Enables remote storage for this topic."),
        BrokerConfigs.Inherit("retention.bytes", "log.retention.bytes",
            "Maximum size of a partition before old segments are deleted; -1 means no limit."),
        new("retention.ms", ConfigType.Long, "604800000", new ConfigValidator.Range(-1, null),
            "Time that records are kept before their segment is deleted; -1 means no limit.")
        {
            Synonyms = [
                new("log.retention.ms"),
                new("log.retention.minutes", 60000),
                new("log.retention.hours", 3600000),
            ],
        },
        BrokerConfigs.Inherit("segment.bytes", "log.segment.bytes"),
        BrokerConfigs.Inherit("segment.index.bytes", "log.index.size.max.bytes",
            "Maximum size of an index file. A full index rolls the segment."),
        new("segment.jitter.ms", ConfigType.Long, "0", new ConfigValidator.Range(0, null),
            "Maximum jitter subtracted from segment.ms, so that segments do not all roll together.")
        { Synonyms = [new("log.roll.jitter.ms"), new("log.roll.jitter.hours", 3600000)] },
        new("segment.ms", ConfigType.Long, "604800000", new ConfigValidator.Range(1, null),
            "Age at which a segment rolls even if it is not full. Unless it is set, a segment also rolls when its "
            + "first record is older than the retention.")
        { Synonyms = [new("log.roll.ms"), new("log.roll.hours", 3600000)] },
        BrokerConfigs.Inherit("unclean.leader.election.enable", "unclean.leader.election.enable"),
        .. SchemaValidation.Keys,
    ];
}
