using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Handlers.Discovery;

/// <summary>The state of a partition as reported to a client.</summary>
internal readonly record struct PartitionView(
    ErrorCode Error, int Leader, List<int> Replicas, List<int> Isr, List<int> Offline);
