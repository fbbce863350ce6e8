using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>The part of a leader's scan that compares the in-sync replicas of a partition.</summary>
/// <remarks>The first <see cref="Comparison"/> takes one sum from each replica. If they differ, a second one with many
/// parts confirms the difference and finds its offsets. Each replica that no majority agrees with is then told. It
/// notes the damage, and its repair decides by a comparison of its own.</remarks>
/// <param name="isScrubbing">True for the background scan, which reads each log once. If false, all keys of a compacted
/// log are compared, even if that takes several passes.</param>
internal sealed class ReplicaAudit(DigestClient client, Partition partition, bool isScrubbing, Action<Finding> report)
{
    private const int StepBytes = 1 << 20;
    private const int MaxAttempts = 10;
    private const int PauseMs = 100;

    private readonly ReplicaView _view = partition.View;
    private Comparison? _comparison;
    private int _parts = 1;
    private int _attempts;

    public bool IsDone { get; private set; }

    /// <summary>Returns the bytes that the step has cost.</summary>
    public async Task<int> StepAsync()
    {
        _comparison ??= new(client, partition, _view.Isr, _parts) { IsScrubbing = isScrubbing && _parts == 1 };
        int bytes = await _comparison.StepAsync(StepBytes);
        if (_comparison is not { IsDone: true, Result: var done })
        {
            return bytes;
        }

        _comparison = null;
        bool isOutdated = !isScrubbing && done.Refusals.Values.Any(static refused => refused.IsOutdated);
        if ((done.IsBehind || isOutdated) && ++_attempts < MaxAttempts)
        {
            await client.Time.DelayAsync(PauseMs); // a follower learns the high watermark with its next fetch
        }
        else if (_parts == 1 && done.Sums.Keys.Any(broker => done.DifferenceOf(broker) is not null))
        {
            _parts = DigestRange.MaxParts;
        }
        else
        {
            await ConcludeAsync(done);
            IsDone = true;
        }

        return bytes;
    }

    private async Task ConcludeAsync(ComparisonResult done)
    {
        foreach (int broker in _view.Replicas)
        {
            if (!done.Sums.ContainsKey(broker))
            {
                string cause = done.Refusals.GetValueOrDefault(broker)?.Refusal ?? done switch
                {
                    _ when !_view.Isr.Contains(broker) => "it is not in sync",
                    { IsBehind: true } => "a replica has not caught up",
                    _ => "no other replica takes part",
                };
                Report(broker, FindingKind.Uncompared, $"broker {broker} was not compared, because {cause}");
            }
            else if (!done.Confirmed(_view).Contains(broker) && done.DifferenceOf(broker) is (long first, long end))
            {
                await client.SendAsync(
                    broker, partition, CompareStep.Doubt, new() { FromOffset = first, ToOffset = end });
                string others = string.Join(" and ", done.Sums.Keys.Except(done.Agreeing(broker)));
                Report(broker, FindingKind.Damaged,
                    $"broker {broker} differs from broker {others} among offsets {first} to {end - 1}");
            }
        }
    }

    private void Report(int broker, FindingKind kind, string text) =>
        report(new Finding(partition.TopicPartition, kind, text, broker));
}
