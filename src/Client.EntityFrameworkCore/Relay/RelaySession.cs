using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Sends the rows of an outbox through one transactional producer, round by round. A round reads the oldest
/// rows, sends them in a Kafka transaction, and deletes them.</summary>
/// <remarks>A round commits in Kafka before it deletes its rows. If the relay dies in between, its successor sends them
/// again with the same ids, and an inbox skips them. One refused row fails its whole transaction, so the round splits
/// its rows, by topic and then into halves, until that row fails alone.
/// <para>In a backlog, the database deletes the previous round and reads the next one while Kafka takes the current
/// one. The deletes keep their order, so a successor never repeats an event without the later ones of its key.</para>
/// <para>One caller runs the rounds, one after the other, and only a round writes the fields. The exceptions are
/// <c>_pausedTopics</c>, which the lookups of a round fill at the same time, and <see cref="WaitReason"/>, which any
/// thread may read. Four tasks run beside a round. None touches a field of this class, and each has at most one run:
/// </para>
/// <list type="bullet">
/// <item><c>_deleting</c> deletes the rows of the last commit. The next delete waits for it, and so does any read that
/// could see those rows again.</item>
/// <item><c>_readingAhead</c> reads the next round. It checks that the rows of this round are still the lowest, so
/// their delete waits for it.</item>
/// <item><c>_retryPause</c> and <c>_refresh</c> only limit a rate: while they run, a round reads no refused rows, and
/// asks for no new metadata.</item>
/// </list>
/// </remarks>
/// <param name="tenant">Returns the tenant of the rows that name none, or null.</param>
internal sealed class RelaySession(
    KafkaProducer producer, OutboxTable table, PausedPartitions partitions, TimeSpan retryInterval,
    Func<string?> tenant)
{
    public const string NoLeader = "it has no leader";

    // The longest time for which a missing topic, refused rows, or the trial of a paused partition may delay the other
    // rows.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    // How long a partition may answer with errors before the relay pauses it. An orderly change of the partition's
    // leader takes less time than this.
    private static readonly TimeSpan ErrorPatience = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, (Task End, string? Reason)> _pausedTopics = [];
    private readonly HashSet<long> _keysRefusedInRound = [];
    private readonly Dictionary<string, long> _firstRefusalsInRound = [];
    private readonly Dictionary<KafkaOutboxRow, int> _partitionsInRound = [];
    private Task _retryPause = Task.CompletedTask;
    private Task _refresh = Task.CompletedTask;
    private Task _deleting = Task.CompletedTask;
    private Task<List<KafkaOutboxRow>?> _readingAhead = Task.FromResult<List<KafkaOutboxRow>?>(null);
    private List<KafkaOutboxRow>? _nextRound;
    private int _sentInRound;

    public string? WaitReason => _pausedTopics.Values.Select(pause => pause.Reason).Min(StringComparer.Ordinal)
        ?? partitions.Reason ?? producer.WaitReason;

    public async Task<(bool HadRows, bool HasMore)> RunRoundAsync(CancellationToken cancellation)
    {
        BeginRound(cancellation);
        (List<KafkaOutboxRow> rows, bool hasMore) = _nextRound is not null
            ? (_nextRound, true)
            : await table.ReadAsync(
                [.. _pausedTopics.Keys], partitions.SkippedTags, withRefused: _retryPause.IsCompleted, cancellation);
        (int count, long size) = (rows.Count, table.Size.Bytes);
        _readingAhead = table.TryReadAheadAsync(rows, _deleting, cancellation);
        try
        {
            await SendRoundAsync(rows, cancellation);
            _nextRound = await _readingAhead;
        }
        catch
        {
            await Task.WhenAll(_deleting, _readingAhead).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        // The rows that were read ahead are dropped if this round has left a row unsent, which they must not overtake,
        // or if the size of a round has shrunk because the cluster is slow.
        _nextRound = _sentInRound == count && table.Size.Bytes >= size ? _nextRound : null;
        if (_nextRound is null)
        {
            await _deleting;
        }

        return (count > 0, hasMore);
    }

    private static bool IsRefusal(Exception error) => error is JsonException or ArgumentException
        || IsRefusalOfTopic(error) || (error as KafkaException)?.Code is ErrorCode.MessageTooLarge
            or ErrorCode.RecordListTooLarge or ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp;

    private static bool IsRefusalOfTopic(Exception error) => (error as KafkaException)?.Code
        is ErrorCode.TopicAuthorizationFailed or ErrorCode.InvalidTopic or ErrorCode.PolicyViolation;

    private async Task SendRoundAsync(List<KafkaOutboxRow> rows, CancellationToken cancellation)
    {
        TopicView?[] topics =
            await Task.WhenAll(rows.DistinctBy(row => row.Topic).Select(row => FindOrPauseAsync(row, cancellation)));
        foreach (TopicView topic in topics.OfType<TopicView>().Where(partitions.Affects))
        {
            await SetAsideAsync(rows, topic, cancellation);
        }

        // New rows are sent first, then those for a paused partition that is tried again, and last the refused rows.
        // That keeps each key in order, because the read has left out all rows behind a refused one of their key.
        ILookup<bool, KafkaOutboxRow> byTrial = rows.Where(row => row.BlockedKeyHash is null).ToLookup(IsOnTrial);
        await SendAsync([.. byTrial[false]], cancellation);
        await SendAsync([.. byTrial[true]], cancellation);
        if (rows.FindAll(row => row.BlockedKeyHash is not null) is [_, ..] refused)
        {
            long start = Stopwatch.GetTimestamp();
            await SendAsync([.. refused.OrderBy(row => row.RetryAtMs)], cancellation);

            // The next retry of refused rows waits four times as long as this one took. So however many rows are
            // refused, their retries take at most a fifth of the relay's time.
            _retryPause = Task.Delay(4 * Stopwatch.GetElapsedTime(start), cancellation);
        }
    }

    // A pause ends only between rounds. Otherwise a row could overtake one that its round has skipped.
    private void BeginRound(CancellationToken cancellation)
    {
        foreach (var pause in _pausedTopics.Where(pause => pause.Value.End.IsCompleted))
        {
            _pausedTopics.TryRemove(pause);
        }

        // A topic with many refused rows sits out one round, so that the rows of other topics behind them are read.
        foreach (string topic in _firstRefusalsInRound.Keys.Where(IsOverTime))
        {
            _pausedTopics.TryAdd(topic, (Task.CompletedTask, null));
        }

        _sentInRound = 0;
        _keysRefusedInRound.Clear();
        _firstRefusalsInRound.Clear();
        _partitionsInRound.Clear();
        partitions.Update(producer.Cluster.View);
        if (!partitions.IsEmpty && _refresh.IsCompleted)
        {
            partitions.Topics.ToList().ForEach(producer.Cluster.TrackTopic);
            _refresh = Task.WhenAll(producer.Cluster.RefreshQuietlyAsync(), Task.Delay(MaxDelay, cancellation));
        }
    }

    private async Task<TopicView?> FindOrPauseAsync(KafkaOutboxRow first, CancellationToken cancellation)
    {
        Task<TopicView> lookup = producer.TopicAsync(first.Topic, cancellation).AsTask();
        await ((Task)lookup.WaitAsync(MaxDelay, cancellation)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (lookup.IsCompletedSuccessfully)
        {
            return await lookup;
        }

        string cause = lookup.Exception?.InnerException?.Message ?? "it does not exist, or no broker responds";
        Pause(first, cause, lookup.IsFaulted ? Task.Delay(retryInterval, cancellation) : lookup);
        return null;
    }

    private void Pause(KafkaOutboxRow first, string cause, Task end) =>
        _pausedTopics[first.Topic] = (end, $"row {first.Id} cannot go to topic {first.Topic}: {cause}");

    /// <summary>Takes the rows for paused partitions out of the round, and tags them so that no round reads them again
    /// during the pause.</summary>
    private async Task SetAsideAsync(List<KafkaOutboxRow> rows, TopicView topic, CancellationToken cancellation)
    {
        Dictionary<KafkaOutboxRow, long> tags = [];
        foreach (KafkaOutboxRow row in rows.Where(row => row.Topic == topic.Name))
        {
            int partition;
            try
            {
                partition = _partitionsInRound[row] = partitions.Route(row, topic, producer.Options.Partitioner);
            }
            catch (Exception error) when (IsRefusal(error))
            {
                continue; // Its send fails in the same way, and marks it as refused.
            }

            if (topic.Find(partition) is { LeaderId: < 0 } && partitions.TagOf(topic, partition) is null)
            {
                partitions.Add(topic, partition, NoLeader);
            }

            if (partitions.TagOf(topic, partition) is { } tag)
            {
                tags[row] = tag;
            }
        }

        rows.RemoveAll(tags.ContainsKey);
        foreach (IGrouping<long, KafkaOutboxRow> ofPartition in tags.GroupBy(one => one.Value, one => one.Key))
        {
            await table.TagAsync([.. ofPartition], ofPartition.Key, cancellation);
        }
    }

    private int? PartitionOf(KafkaOutboxRow row) =>
        _partitionsInRound.Count > 0 && _partitionsInRound.TryGetValue(row, out int partition) ? partition : null;

    private bool IsOnTrial(KafkaOutboxRow row) =>
        PartitionOf(row) is { } partition && partitions.IsOnTrial(new(row.Topic, partition));

    private bool IsOverTime(string topic) =>
        _firstRefusalsInRound.TryGetValue(topic, out long first) && Stopwatch.GetElapsedTime(first) > MaxDelay;

    private async Task SendAsync(List<KafkaOutboxRow> rows, CancellationToken cancellation)
    {
        rows.RemoveAll(row =>
            _keysRefusedInRound.Contains(row.KeyHash) || _pausedTopics.ContainsKey(row.Topic) || IsOverTime(row.Topic));
        if (rows is [])
        {
            return;
        }

        if (await TryCommitAsync(rows, cancellation) is not { } refusal)
        {
            rows.FindAll(IsOnTrial).ForEach(row => partitions.Resume(new(row.Topic, _partitionsInRound[row])));
            await ((Task)_readingAhead).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _deleting;
            _deleting = table.DeleteAsync(rows, cancellation);
            _sentInRound += rows.Count;
        }
        else if (rows is [var refused])
        {
            _keysRefusedInRound.Add(refused.KeyHash);
            _firstRefusalsInRound.TryAdd(refused.Topic, Stopwatch.GetTimestamp());
            await table.MarkRefusedAsync(refused, refusal.Message, cancellation);
            if (IsRefusalOfTopic(refusal))
            {
                Pause(refused, refusal.Message, Task.Delay(retryInterval, cancellation));
            }
        }
        else
        {
            List<KafkaOutboxRow>[] parts = [.. rows.GroupBy(row => row.Topic).Select(topic => topic.ToList())];
            foreach (var part in parts is [_] ? [rows[..(rows.Count / 2)], rows[(rows.Count / 2)..]] : parts)
            {
                await SendAsync(part, cancellation);
            }
        }
    }

    /// <returns>Null after a commit, or the refusal for which the transaction was aborted.</returns>
    private async Task<Exception?> TryCommitAsync(List<KafkaOutboxRow> rows, CancellationToken cancellation)
    {
        (string? name, long bytes) = (tenant(), rows.Sum(RoundSize.Of));
        RelayTransaction transaction = new(producer, partitions, IsOnTrial(rows[0]) ? MaxDelay : ErrorPatience);
        try
        {
            table.Size.OnSent(bytes, await transaction.CommitAsync(
                rows.Select(row => OutboxRecords.ToRecord(row, name) with { Partition = PartitionOf(row) }), bytes,
                cancellation));
            return null;
        }
        catch (StalledTransactionException)
        {
            table.Size.OnFailed();
            throw;
        }
        catch (Exception error) when (IsRefusal(error))
        {
            await producer.AbortTransactionAsync(cancellation);
            return error;
        }
    }
}
