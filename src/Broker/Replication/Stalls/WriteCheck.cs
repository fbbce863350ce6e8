using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>A question to another broker, "which of these replicas can you write?", or that broker's answer.
/// <see cref="Withdrawals"/> asks it before a replica with a hanging or full disk hands over.</summary>
/// <param name="Controller">The active controller as the sender knows it. A node whose metadata log hangs misses
/// elections, and can learn the new controller from this field.</param>
/// <param name="Replicas">The replicas in question; in an answer, those that can be written.</param>
internal sealed record WriteCheck(LeaderAndEpoch Controller, IReadOnlyList<(Uuid TopicId, int Index)> Replicas)
{
    /// <summary>Set in a question of <see cref="SlowDisks"/>, which asks for the replicas on much faster disks. An
    /// answer repeats it if its broker has compared the disks.</summary>
    public SlowFlush? Slow { get; init; }

    public static WriteCheck Of(WriteCheckData data) => new(
        new LeaderAndEpoch(data.ControllerId < 0 ? null : data.ControllerId, data.ControllerEpoch),
        data.Replicas.ConvertAll(static one => (one.TopicId, one.PartitionIndex)))
    {
        Slow = data.SlowFlushMs > 0 ? new SlowFlush(data.SlowBrokerId, data.SlowFlushMs) : null,
    };

    public WriteCheckData ToData() => new()
    {
        ControllerId = Controller.LeaderId ?? -1,
        ControllerEpoch = Controller.Epoch,
        SlowFlushMs = Slow?.Ms ?? 0,
        SlowBrokerId = Slow?.BrokerId ?? 0,
        Replicas = [.. Replicas.Select(
            static one => new WriteCheckData.Replica { TopicId = one.TopicId, PartitionIndex = one.Index })],
    };
}
