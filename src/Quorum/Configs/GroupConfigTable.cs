namespace KRaftSharp.Quorum.Configs;

/// <summary>The configs of groups, from Kafka 4.4.</summary>
internal static class GroupConfigTable
{
    public static readonly ConfigKey[] Keys =
    [
        BrokerConfigs.Inherit("consumer.assignment.interval.ms", "group.consumer.assignment.interval.ms",
            "Minimum time between two assignments of this consumer group."),
        BrokerConfigs.Inherit("consumer.assignor.offload.enable", "group.consumer.assignor.offload.enable",
            "Computes this consumer group's assignments outside the coordinator's loop."),
        BrokerConfigs.Inherit("consumer.heartbeat.interval.ms", "group.consumer.heartbeat.interval.ms",
            "Heartbeat interval of the members of this consumer group."),
        BrokerConfigs.Inherit("consumer.session.timeout.ms", "group.consumer.session.timeout.ms",
            "Time without a heartbeat after which a member is removed from this consumer group."),
        new("errors.deadletterqueue.copy.record.enable", ConfigType.Boolean, "false", null,
            "Copies whole records to the dead letter queue instead of only their metadata."),
        new("errors.deadletterqueue.topic.name", ConfigType.String, "", null,
            "Dead letter queue topic of this share group. An empty value disables it."),
        BrokerConfigs.Inherit("share.assignment.interval.ms", "group.share.assignment.interval.ms",
            "Minimum time between two assignments of this share group."),
        BrokerConfigs.Inherit("share.assignor.offload.enable", "group.share.assignor.offload.enable",
            "Computes this share group's assignments outside the coordinator's loop."),
        new("share.auto.offset.reset", ConfigType.String, "earliest", new ConfigValidator.OffsetReset(),
            "Start position of a share group without offsets: latest, earliest or by_duration."),
        new("share.delivery.count.limit", ConfigType.Int, "5", new ConfigValidator.Range(2, null),
            "Maximum number of delivery attempts per record in this share group.")
        { Synonyms = [new("group.share.delivery.count.limit")] },
        BrokerConfigs.Inherit("share.heartbeat.interval.ms", "group.share.heartbeat.interval.ms",
            "Heartbeat interval of the members of this share group."),
        new("share.isolation.level", ConfigType.String, "read_committed",
            new ConfigValidator.OneOf("read_committed", "read_uncommitted"),
            "Isolation level of this share group. read_committed hides open and aborted transactions."),
        new("share.partition.max.record.locks", ConfigType.Int, "2000", new ConfigValidator.Range(100, null),
            "Maximum number of locked records per partition in this share group.")
        { Synonyms = [new("group.share.partition.max.record.locks")] },
        new("share.record.lock.duration.ms", ConfigType.Int, "30000", new ConfigValidator.Range(1000, null),
            "Time that a delivered record stays locked before it can be delivered again.")
        { Synonyms = [new("group.share.record.lock.duration.ms")] },
        new("share.renew.acknowledge.enable", ConfigType.Boolean, "true", null,
            "Allows members to renew their record locks."),
        BrokerConfigs.Inherit("share.session.timeout.ms", "group.share.session.timeout.ms",
            "Time without a heartbeat after which a member is removed from this share group."),
        BrokerConfigs.Inherit("streams.acceptable.recovery.lag", "group.streams.acceptable.recovery.lag",
            "The lag up to which a client counts as caught up for a task."),
        BrokerConfigs.Inherit("streams.assignment.interval.ms", "group.streams.assignment.interval.ms",
            "Minimum time between two assignments of this streams group."),
        new("streams.assignor.name", ConfigType.String, null, null,
            "The assignor of this streams group.")
        { Synonyms = [new("group.streams.assignors")] },
        BrokerConfigs.Inherit("streams.assignor.offload.enable", "group.streams.assignor.offload.enable",
            "Computes this streams group's assignments outside the coordinator's loop."),
        BrokerConfigs.Inherit("streams.heartbeat.interval.ms", "group.streams.heartbeat.interval.ms",
            "Heartbeat interval of the members of this streams group."),
        BrokerConfigs.Inherit("streams.initial.rebalance.delay.ms", "group.streams.initial.rebalance.delay.ms",
            "Time that the first assignment of this streams group waits for more members."),
        BrokerConfigs.Inherit("streams.num.standby.replicas", "group.streams.num.standby.replicas"),
        BrokerConfigs.Inherit("streams.num.warmup.replicas", "group.streams.num.warmup.replicas"),
        BrokerConfigs.Inherit("streams.rack.aware.assignment.tags", "group.streams.rack.aware.assignment.tags"),
        BrokerConfigs.Inherit("streams.session.timeout.ms", "group.streams.session.timeout.ms",
            "Time without a heartbeat after which a member is removed from this streams group."),
        BrokerConfigs.Inherit("streams.task.offset.interval.ms", "group.streams.task.offset.interval.ms",
            "Interval at which members report the offsets of their tasks."),
    ];
}
