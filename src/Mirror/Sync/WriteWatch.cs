using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Checks during a promotion that the producers of the source have stopped. For one caller at a
/// time.</summary>
/// <remarks>
/// <para>Equal log ends at one moment prove nothing. If a forgotten producer writes once a second, the copy catches up
/// between any two records, and the records after the switch would stay behind. So the watch notes the end offsets of
/// the source, and requires that they stand still for five seconds.</para>
/// <para>The calls throw <see cref="MirrorException"/>, with POLICY_VIOLATION if a producer has written. See
/// docs/internals/mirror.md.</para>
/// </remarks>
internal sealed class WriteWatch(TimeProvider time)
{
    public const int QuietMs = 5000;

    private Dictionary<TopicPartition, End>? _ends;
    private long _quietSinceMs;
    private TopicPartition _lastGrown;

    private long RestMs => _quietSinceMs + QuietMs - time.MonotonicMs();

    /// <summary>Compares the ends with those of the last look. The first look begins the watch.</summary>
    public async Task LookAsync(SyncRound round)
    {
        Dictionary<TopicPartition, End> ends = await ReadAsync(round);
        if (_ends is null)
        {
            (_ends, _quietSinceMs) = (ends, time.MonotonicMs());
        }

        // Ignore a topic that the mirror cannot create. The plan already names it as lost.
        var blocked = new MirrorNotes(round.Node.Image.Mirrors, round.Mirror.Name).Of(MirrorNotes.Blocked);
        foreach ((TopicPartition partition, End end) in ends)
        {
            End before = _ends.GetValueOrDefault(partition);
            if (end.Offset <= before.Offset
                || (blocked.ContainsKey(partition.Topic) && round.Topics.Find(partition.Topic) is null))
            {
                continue;
            }

            if (!before.CanGrow)
            {
                throw new MirrorException(
                    ErrorCode.PolicyViolation,
                    $"The source is still written to: {partition} has grown from offset "
                    + $"{before.Offset} to {end.Offset} during this command. Stop the producers of the source, or "
                    + "leave that topic out with --topics");
            }

            (_lastGrown, _quietSinceMs) = (partition, time.MonotonicMs());
        }

        _ends = ends;
    }

    /// <summary>Completes if no end has moved for <see cref="QuietMs"/>, and waits for the rest of that time.</summary>
    public async Task RequireQuietAsync(SyncRound round)
    {
        long sinceMs = _quietSinceMs;
        await (RestMs is > 0 and var restMs ? time.DelayAsync(restMs) : Task.CompletedTask);
        await LookAsync(round);
        if (_quietSinceMs != sinceMs)
        {
            throw new MirrorException(
                ErrorCode.RequestTimedOut, $"Records still arrive in {_lastGrown}. Stop the producers of the source.");
        }
    }

    private static async Task<Dictionary<TopicPartition, End>> ReadAsync(SyncRound round)
    {
        var topics = round.Choose(await round.ReadSourceAsync(null), []).FindAll(one => round.Promoted!(one.Name!));
        HashSet<string> copies =
            [.. topics.Where(one => CopyOrigins.Of(one) is { Clusters.Count: > 0 }).Select(one => one.Name!)];
        TopicPartition[] partitions =
        [
            .. from topic in topics
               from partition in topic.Partitions
               select new TopicPartition(topic.Name!, partition.PartitionIndex),
        ];
        var stable = await round.Source.EndsAsync(partitions, round.Cancellation, onlyCommitted: true);
        Dictionary<TopicPartition, End> ends = [];
        foreach ((TopicPartition one, Outcome<long> end) in
            await round.Source.EndsAsync(partitions, round.Cancellation))
        {
            if (end.IsOk)
            {
                bool hasTransaction = stable[one].IsOk && stable[one].Value < end.Value;
                ends[one] = new(end.Value, hasTransaction || copies.Contains(one.Topic));
            }
            else if (ErrorCodes.IsRetriable(end.Error))
            {
                throw new MirrorException(end.Error, $"The source cannot tell the end of {one}: {end.Text}");
            }
        }

        return ends;
    }

    /// <param name="CanGrow">True if growth does not show a producer, and only begins the quiet time again: an open
    /// transaction gets its marker, and a source that is itself a copy catches up.</param>
    private readonly record struct End(long Offset, bool CanGrow);
}
