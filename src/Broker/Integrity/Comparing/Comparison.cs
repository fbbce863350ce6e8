using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>Collects the digests of some replicas of a partition over one range of offsets, in steps.</summary>
/// <remarks>Checksums do not show that one replica has other records than the rest, or lacks some. So each replica adds
/// up hashes of its records, and only these sums are sent. First all replicas report their bounds. If they have the
/// offsets 0 to 900 and 100 to 1,000, the range is 100 to 900. Then each reads that range, a few megabytes for each
/// request. <see cref="ComparisonResult"/> says who agrees. See "Comparing replicas" in
/// docs/internals/log.md.</remarks>
/// <param name="parts">The number of parts into which the range is divided, each with its own sum. More parts show more
/// exactly where the replicas differ.</param>
internal sealed class Comparison(DigestClient client, Partition partition, IEnumerable<int> brokers, int parts)
{
    private readonly long _runId = client.NewRunId();
    private readonly List<int> _open = [.. brokers];
    private readonly Dictionary<int, List<long>> _slices = [];

    public ComparisonResult Result { get; } = new() { IsByKey = partition.Log.Options.IsCompacted };

    /// <summary>True for the background scan, which reads each log only once. If a compacted log has too many keys for
    /// one pass, only a random subset of them, a slice, is compared.</summary>
    public bool IsScrubbing { get; init; }

    /// <summary>The number of replicas that must take part. With fewer, the comparison ends without reading
    /// anything.</summary>
    public int MinReplicas { get; init; } = 2;

    public bool IsDone => _open.Count == 0;

    /// <summary>Makes the next step, and returns the most bytes that a replica has read.</summary>
    public async Task<int> StepAsync(int maxBytes)
    {
        if (Result.Range is not { } range)
        {
            await OpenAsync();
            return 0;
        }

        var reads = await SendAsync(CompareStep.Read, () => new()
        {
            FromOffset = range.From,
            ToOffset = range.To,
            Parts = parts,
            MaxBytes = maxBytes,
        });
        foreach ((int broker, CompareResultData read) in reads.Where(one => one.Result.Sums.Count == parts))
        {
            Result.Sums[broker] = [.. read.Sums];
            _open.Remove(broker);
            if (read.SliceSums.Count > 0)
            {
                _slices[broker] = read.SliceSums;
            }
        }

        NarrowToSlice();

        return reads.Select(static one => one.Result.ReadBytes).DefaultIfEmpty().Max();
    }

    /// <summary>If a replica had too many keys for one pass, it has sums only for smaller subsets (slices) of the keys.
    /// The sums of all replicas are then replaced by those of the widest slice that each of them has.</summary>
    private void NarrowToSlice()
    {
        int width = _slices.Values.Select(static sums => sums.Count).DefaultIfEmpty(LogDigest.Slices).Min();
        if (width < LogDigest.Slices)
        {
            foreach ((int broker, List<long> sums) in _slices)
            {
                Result.Sums[broker] = [sums[width - 1]];
            }
        }
    }

    private async Task OpenAsync()
    {
        LogBounds[] bounds =
        [
            .. from one in await SendAsync(CompareStep.Open, () => new() { IsByKey = Result.IsByKey })
               let data = one.Result
               select new LogBounds(
                   data.StartOffset, data.StableOffset, data.HighWatermark, data.CompactedEnd, data.CompactedWith),
        ];
        if (bounds.Length >= MinReplicas && LogBounds.Common(bounds) is (long from, long to))
        {
            Result.Range = new DigestRange(from, to, parts);
            return;
        }

        Result.IsBehind = bounds.Length >= MinReplicas;
        await SendAsync(CompareStep.Close, static () => new());
        _open.Clear();
    }

    /// <summary>Sends a step to all replicas whose part in the comparison has not ended. Drops those that refuse, and
    /// returns the responses of the others.</summary>
    private async Task<List<(int Broker, CompareResultData Result)>> SendAsync(CompareStep step, Func<CompareData> data)
    {
        int[] asked = [.. _open];
        CompareResultData[] results = await Task.WhenAll(asked.Select(broker =>
        {
            CompareData request = data();
            (request.RunId, request.IsScrubbing) = (_runId, IsScrubbing);
            return client.SendAsync(broker, partition, step, request);
        }));
        foreach ((int broker, CompareResultData refused) in asked.Zip(results).Where(one => one.Second.Refusal != ""))
        {
            Result.Refusals[broker] = refused;
            _open.Remove(broker);
        }

        return [.. asked.Zip(results).Where(one => _open.Contains(one.First))];
    }
}
