using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Monitoring;

/// <summary>Three nodes with two log directories each, with tiered storage, and with all metric names.</summary>
public sealed class MonitoredNodes : ThreeNodes
{
    protected override string Configs => """
        log.dirs={data}/{id},{data}/disk-{id}
        offsets.topic.num.partitions=1
        group.initial.rebalance.delay.ms=0
        kraftsharp.metrics.aliases=strimzi-reporter,confluent
        remote.log.storage.system.enable=true
        kraftsharp.remote.storage.url=file://{data}/tier
        rlmm.config.remote.log.metadata.topic.num.partitions=1

        """;
}
