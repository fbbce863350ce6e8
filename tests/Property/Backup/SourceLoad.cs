using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Backup;

internal sealed record SourceTopicLogs(Uuid Id, List<SourceLog> Logs);

/// <summary>The clients and operators of the model: producers, a group, the cleaner, deletions and elections.</summary>
internal sealed class SourceLoad(Prng random, ManualTime time)
{
    public const int TombstoneMs = 150;

    // The last one keeps its epoch, as before KIP-890.
    private const int Producers = 3;

    private static readonly string[] Names = ["compacted", "mixed", "other", "plain"];

    private readonly SourceTransaction?[] _current = new SourceTransaction?[Producers];
    private readonly Dictionary<SourceLog, Dictionary<long, long>> _writtenAt = [];
    private int _values;

    public SortedDictionary<string, SourceTopicLogs> Topics { get; } = new(StringComparer.Ordinal);

    public Dictionary<TopicPartition, SavedOffset> Offsets { get; } = [];

    /// <summary>All transactions, in the order of their start.</summary>
    public List<SourceTransaction> Transactions { get; } = [];

    public long LastStepMs { get; private set; }

    public SourceLog? LogOf(TopicPartition partition) =>
        Topics.GetValueOrDefault(partition.Topic)?.Logs.ElementAtOrDefault(partition.Partition);

    /// <param name="isDuringRun">True to leave out the steps after which no backup can be exact.</param>
    public void Run(int steps, bool isDuringRun = false)
    {
        for (int i = 0; i < steps; i++)
        {
            Tick();
            string name = Names[random.Below(Names.Length)];
            if (Topics.GetValueOrDefault(name) is { } topic)
            {
                Step(name, topic, random.Below(topic.Logs.Count), isDuringRun);
            }
            else if (!isDuringRun)
            {
                Topics[name] = new(random.NextUuid(), [new(name == Names[0]), new(name == Names[0])]);
            }
        }
    }

    /// <summary>Lets the cleaner replace values with ones that lie after the end of a running backup.</summary>
    public void Overtake(SourceLog log)
    {
        for (int i = 0; i < 3; i++)
        {
            Tick();
            Write(log, null);
        }

        log.Compact(_ => false);
    }

    /// <summary>Takes some or all batches from a few logs, as new disks, old snapshots and unclean elections do.
    /// </summary>
    public void LoseDisks()
    {
        foreach (List<SourceLog> logs in Topics.Values.Select(topic => topic.Logs))
        {
            int index = random.Below(2 * logs.Count);
            if (logs.ElementAtOrDefault(index) is not { } log)
            {
                continue;
            }

            // A snapshot of the controllers' disks repeats a leader epoch. A backup can then compare only the last
            // saved batch, which the cleaner must not have removed.
            int kept = random.Below(2) * random.Below(log.History.Count + 1);
            bool repeatsEpoch = !log.IsCompacted && random.Below(3) == 0;
            logs[index] = log.Shortened(kept, log.Epoch + (repeatsEpoch ? 0 : 1));
            _writtenAt[logs[index]] = new(_writtenAt.GetValueOrDefault(log) ?? []);
        }
    }

    public void DeliverMarkersOfOldProducers()
    {
        while (_current[^1] is { IsCommit: not null, IsComplete: false } decided)
        {
            Tick();
            WriteMarker(decided);
        }
    }

    private void Tick()
    {
        time.Advance(random.Between(1, 3));
        LastStepMs = time.NowMs;
    }

    private void Step(string name, SourceTopicLogs topic, int index, bool isDuringRun)
    {
        SourceLog log = topic.Logs[index];
        switch (random.Below(200))
        {
            case < 45:
                Write(log, null);
                break;
            case < 160 when name != Names[^1]:
                Transact(random.Below(Producers), log);
                break;
            case < 160:
                Write(log, null);
                break;
            case < 172:
                long offset = random.Between(0, (int)log.End + 1);
                Offsets[new(name, index)] = new SavedOffset(name, index, offset, $"at {offset}");
                break;
            case < 178:
                log.Epoch++;
                break;
            case < 181 when !log.IsCompacted:
                log.Start = Math.Max(log.Start, random.Between(0, (int)log.LastStable));
                break;
            case 181 when !isDuringRun || Topics.Count > 1:
                Topics.Remove(name);
                break;
            case 182 when topic.Logs.Count < 3:
                topic.Logs.Add(new SourceLog(log.IsCompacted));
                break;
            case > 182 when !isDuringRun && log.IsCompacted:
                log.Compact(batch => _writtenAt[log][batch.BaseOffset] + TombstoneMs < time.NowMs);
                break;
            case > 190 when !isDuringRun:
                topic.Logs[index] = log.Truncated(random.Between(1, 4)) ?? log;
                break;
        }
    }

    private void Write(SourceLog log, SourceTransaction? transaction)
    {
        // An old producer's markers can be matched only if its clock is right.
        bool isWrong = transaction?.IsBumped != false && random.Below(25) == 0;
        long timestamp = time.NowMs + (isWrong ? random.Between(-300, 300) : 0);
        (string, string?)[] records =
        [
            .. Enumerable.Range(0, random.Between(1, 3))
                .Select(_ => ($"k{random.Below(6)}", random.Below(4) == 0 ? null : $"v{_values++}")),
        ];
        Note(log, log.Append(timestamp, records, transaction));
    }

    private void Transact(int producer, SourceLog log)
    {
        SourceTransaction? transaction = _current[producer];
        if (transaction is null or { IsComplete: true })
        {
            bool isBumped = producer < Producers - 1;
            int epoch = (transaction?.Epoch ?? 0) + (isBumped || random.Below(10) == 0 ? 1 : 0);
            Transactions.Add(transaction = _current[producer] = new(producer, (short)epoch, isBumped));
        }

        if (transaction.IsCommit is null && (transaction.Markers.Count == 0 || random.Below(3) > 0))
        {
            transaction.Markers[log] = null;
            Write(log, transaction);
            return;
        }

        transaction.IsCommit ??= random.Below(5) > 0;
        WriteMarker(transaction);
    }

    private void WriteMarker(SourceTransaction transaction)
    {
        SourceLog[] waiting = [.. transaction.Markers.Where(one => one.Value is null).Select(one => one.Key)];
        SourceLog log = waiting[random.Below(waiting.Length)];
        Note(log, transaction.Markers[log] = log.Append(time.NowMs, [], transaction));
    }

    private void Note(SourceLog log, SourceBatch batch)
    {
        _writtenAt.TryAdd(log, []);
        _writtenAt[log][batch.BaseOffset] = time.NowMs;
    }
}
