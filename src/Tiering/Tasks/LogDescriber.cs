using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tiering.Rules;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Keeps the description and the hold of a partition that this node leads. One call at a time.</summary>
/// <remarks>The description is an object in the store with the log's offsets, epochs and configs, which a restore needs
/// when the cluster is lost. A hold is an object that pauses remote retention (<see cref="HoldRule"/>). Older metadata
/// can bring back a short retention, or end the tiering, which moves the log start. Neither proves that a user wants to
/// delete records. So the hold stays until a user ends it, even if the configs are repaired.</remarks>
internal sealed class LogDescriber(
    Partition partition, TierServices services, StoreGate gate, DeletionProofs proofs, CancellationToken cancellation)
{
    // The rounds between two writes if only the log end has changed. It changes all the time, and each write costs
    // money.
    private const int RoundsPerEnd = 10;

    // The rounds after which an unchanged description is written again, because a late write of a former leader can
    // have replaced it.
    private const int RoundsPerRefresh = 720;

    private readonly RemotePartition _name =
        new(partition.TopicPartition.Topic, partition.TopicId, partition.TopicPartition.Partition);

    private LogDescription? _written;
    private long _writtenMs;
    private (ConfigsImage? Image, DescribedConfig[] Values) _configs = (null, []);
    private int? _unheldEpoch;
    private volatile bool _isHeld;

    /// <summary>True if the store had a hold at the last look. Any thread.</summary>
    public bool IsHeld => _isHeld;

    /// <summary>True from the first attempt to write a description until its removal.</summary>
    public bool HasDescribed { get; private set; }

    /// <summary>Tests if the partition has a hold, and puts one on it if the metadata has lost the topic's configs. It
    /// asks the store once in each leader epoch, and at each call while there is a hold.</summary>
    public async Task<bool> IsHeldAsync()
    {
        int epoch = partition.View.LeaderEpoch;
        if (_unheldEpoch != epoch)
        {
            await gate.VerifyAsync();
            _isHeld = await services.Own.IsHeldAsync(_name, cancellation);
            if (!_isHeld && await services.Own.ReadDescriptionAsync(_name, cancellation) is { } stored
                && HasLostConfigs(stored, services.Image())
                && HasLostConfigs(stored, await services.CurrentImageAsync()))
            {
                await HoldAsync();
            }

            _unheldEpoch = _isHeld ? null : epoch;
        }

        return _isHeld;
    }

    public async Task HoldAsync()
    {
        (_isHeld, _unheldEpoch, _written) = (true, null, null);
        await services.Own.MarkAsync(services.Own.HoldOf(_name), cancellation);
        TierLogMessages.KeepsStrays(services.Logger, _name.Topic);
    }

    public async Task RemoveAsync()
    {
        _written = null;
        await services.Objects.DeleteAsync([services.Own.DescriptionOf(_name)], cancellation);
        HasDescribed = false;
    }

    /// <summary>Writes the description if it is due. Under a hold, the old description stays, because a restore needs
    /// the log start that it has.</summary>
    public async Task DescribeAsync()
    {
        if (!HasDescribed)
        {
            await proofs.RevokeAsync(partition, cancellation);
        }

        if (await IsHeldAsync() || await services.OnStrandAsync(partition, Look) is not { } now || !IsDue(now))
        {
            return;
        }

        (_written, HasDescribed) = (null, true);
        await services.Objects.WriteAsync(
            services.Own.DescriptionOf(_name), new BytesContent(now.ToBytes()), cancellation);
        (_written, _writtenMs) = (now, services.Time.MonotonicMs());
    }

    private bool HasLostConfigs(LogDescription stored, MetadataImage image) =>
        HoldRule.HasLostConfigs(stored, image.Cluster.Broker(services.BrokerId)?.Epoch, ConfigsIn(image.Configs));

    private bool IsDue(LogDescription now) => _written is not { } old
        || (old.Partitions, old.Replicas, old.Start, old.TieredEnd)
            != (now.Partitions, now.Replicas, now.Start, now.TieredEnd)
        || !old.Epochs.SequenceEqual(now.Epochs) || !old.Configs.SequenceEqual(now.Configs)
        || (services.Time.MonotonicMs() - _writtenMs) / services.Options().TaskIntervalMs
            >= (old.End == now.End ? RoundsPerRefresh : RoundsPerEnd);

    private LogDescription? Look()
    {
        (PartitionLog log, MetadataImage image) = (partition.Log, services.Image());
        if (!partition.View.IsLeader || !log.IsTierKnown || log.IsClosed
            || !image.Topics.TryGet(partition.TopicId, out TopicImage? topic))
        {
            return null;
        }

        if (!ReferenceEquals(_configs.Image, image.Configs))
        {
            _configs = (image.Configs, [.. ConfigsIn(image.Configs)]);
        }

        return new LogDescription(
            services.Time.WallClockMs(), topic.Partitions.Count, partition.View.Replicas.Count, _configs.Values,
            [.. log.Epochs.Entries], log.LogStartOffset, Math.Max(log.HighestTieredOffset + 1, log.LocalStartOffset),
            log.HighWatermark, image.Provenance.EndOffset,
            [.. image.Cluster.Brokers.Values.Select(static broker => broker.Epoch)]);
    }

    private IEnumerable<DescribedConfig> ConfigsIn(ConfigsImage image) =>
        from entry in services.Configs.Topic(image, image.For(ConfigResource.Topic(_name.Topic)))
        where entry.Value is not null
        select new DescribedConfig(entry.Name, entry.Value!, (int)entry.Source);
}
