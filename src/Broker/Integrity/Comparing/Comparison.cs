using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>Gets the digests of some replicas of a partition over one range, in steps. No records are sent.</summary>
/// <param name="parts">See <see cref="LogDigest"/>.</param>
internal sealed class Comparison(DigestClient client, Partition partition, IEnumerable<int> brokers, int parts)
{
    private readonly long _runId = client.NewRunId();
    private readonly List<int> _open = [.. brokers];

    /// <summary>Changes the bounds of this broker's own replica.</summary>
    public Func<LogBounds, LogBounds> OwnBounds { get; init; } = static bounds => bounds;

    public bool IsByKey { get; init; } = partition.Log.Options.IsCompacted;

    /// <summary>With fewer replicas that take part, nothing is read.</summary>
    public int MinReplicas { get; init; } = 2;

    /// <summary>True if a replica lacks records that another has compacted with. Nothing is read then.</summary>
    public bool IsBehind { get; private set; }

    public bool IsDone => _open.Count == 0;

    /// <summary>Null if nothing is read.</summary>
    public DigestRange? Range { get; private set; }

    public SortedDictionary<int, long[]> Sums { get; } = [];

    /// <summary>The responses of the replicas that take no part.</summary>
    public SortedDictionary<int, CompareResultData> Refusals { get; } = [];

    /// <summary>Makes the next step, and returns the most bytes that a replica has read.</summary>
    public async Task<int> StepAsync(int maxBytes)
    {
        if (Range is null)
        {
            await OpenAsync();
            return 0;
        }

        var reads = await SendAsync(CompareStep.Read, () => new()
        {
            FromOffset = Range.From,
            ToOffset = Range.To,
            Parts = parts,
            MaxBytes = maxBytes,
        });
        foreach ((int broker, CompareResultData read) in reads.Where(one => one.Result.Sums.Count == parts))
        {
            Sums[broker] = [.. read.Sums];
            _open.Remove(broker);
        }

        return reads.Select(static one => one.Result.ReadBytes).DefaultIfEmpty().Max();
    }

    /// <summary>Returns the replicas that have the same digests as one of them, that one included.</summary>
    public List<int> Agreeing(int broker) =>
        [.. Sums.Where(other => other.Value.AsSpan().SequenceEqual(Sums[broker])).Select(static other => other.Key)];

    /// <summary>Returns the replicas that have the digest of a majority in each part. They are equal, because
    /// majorities overlap. But they need not be a majority: the others can be wrong at different offsets.</summary>
    public List<int> Confirmed(ReplicaView view) =>
    [
        .. Sums.Keys.Where(broker => Enumerable.Range(0, parts).All(
            part => view.IsMajority(Sums.Values.Count(other => other[part] == Sums[broker][part])))),
    ];

    /// <summary>Returns the offsets among which a replica differs from any other, or null.</summary>
    public (long First, long End)? DifferenceOf(int broker)
    {
        (long First, long End)[] all =
            [.. Sums.Values.Select(other => Range!.Difference(Sums[broker], other)).OfType<(long, long)>()];
        return all.Length == 0 ? null : (all.Min(static one => one.First), all.Max(static one => one.End));
    }

    private async Task OpenAsync()
    {
        LogBounds[] bounds =
        [
            .. from one in await SendAsync(CompareStep.Open, () => new() { IsByKey = IsByKey })
               let data = one.Result
               let told = new LogBounds(
                   data.StartOffset, data.StableOffset, data.HighWatermark, data.CompactedEnd, data.CompactedWith)
               select one.Broker == client.BrokerId ? OwnBounds(told) : told,
        ];
        if (bounds.Length >= MinReplicas && LogBounds.Common(bounds) is (long from, long to))
        {
            Range = new DigestRange(from, to, parts);
            return;
        }

        IsBehind = bounds.Length >= MinReplicas;
        await SendAsync(CompareStep.Close, static () => new());
        _open.Clear();
    }

    /// <summary>Asks all open replicas at once, and returns the responses of those that stay open.</summary>
    private async Task<List<(int Broker, CompareResultData Result)>> SendAsync(CompareStep step, Func<CompareData> data)
    {
        int[] asked = [.. _open];
        CompareResultData[] results = await Task.WhenAll(asked.Select(broker =>
        {
            CompareData request = data();
            request.RunId = _runId;
            return client.SendAsync(broker, partition, step, request);
        }));
        foreach ((int broker, CompareResultData refused) in asked.Zip(results).Where(one => one.Second.Refusal != ""))
        {
            Refusals[broker] = refused;
            _open.Remove(broker);
        }

        return [.. asked.Zip(results).Where(one => _open.Contains(one.First))];
    }
}
