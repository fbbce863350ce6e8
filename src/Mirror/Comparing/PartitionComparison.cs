using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>Compares one partition with its source, up to the last stable offset at its beginning.</summary>
internal sealed class PartitionComparison(TopicPartition name, ILogReads theirs, ILogReads ours, ComparisonRun run)
    : IDisposable
{
    private const int MaxAttempts = 3;

    private readonly CommittedReader _source = new(theirs, run);
    private readonly CommittedReader _copy = new(ours, run);
    private IReadOnlyList<CopyDifference> _differences = [];
    private (long First, long End) _rest = (-1, -1);
    private double _reported;

    public bool IsCompacted { get; init; }

    /// <summary>The offset at which a topic that is writable has left its source, or null.</summary>
    public long? SwitchedAt { get; init; }

    public async Task<List<VerifyFinding>> RunAsync()
    {
        List<VerifyFinding> findings = [];
        try
        {
            await (IsCompacted ? CompareKeysAsync() : CompareOffsetsAsync());
        }
        catch (Exception error) when (error is MirrorException or InvalidDataException)
        {
            findings.Add(new(
                name.Topic, name.Partition, _rest.First, _rest.End, VerifyStates.Uncompared, error.Message));
        }

        Report(1);
        return [.. _differences.Select(FindingOf), .. findings];
    }

    public void Dispose()
    {
        _source.Dispose();
        _copy.Dispose();
    }

    /// <summary>Puts both readers at their starts, and returns the offsets to compare.</summary>
    private async Task<(long First, long End)> BeginAsync()
    {
        // The copy follows the source, so in this order it is ahead only if something is wrong.
        _copy.Offset = await _copy.FindOffsetAsync(PeerMessages.Earliest);
        long end = SwitchedAt ?? await _copy.FindOffsetAsync(PeerMessages.Latest);
        long first = await _source.FindOffsetAsync(PeerMessages.Earliest);
        end = SwitchedAt ?? Math.Max(end, await _source.FindOffsetAsync(PeerMessages.Latest));

        // A writable topic has a retention of its own.
        _source.Offset = first = SwitchedAt is null ? first : Math.Max(first, _copy.Offset);
        _copy.Offset = Math.Max(first, _copy.Offset);
        return _rest = (first, end);
    }

    private async Task CompareOffsetsAsync()
    {
        (long first, long end) = await BeginAsync();
        OffsetComparison comparison = new(end) { Start = first };
        _differences = comparison.Differences;
        while (comparison.Position < end)
        {
            await Task.WhenAll(FillAsync(_source, comparison.Source), FillAsync(_copy, comparison.Copy));
            comparison.Start = Math.Max(first, Math.Max(_source.MovedStart, _copy.MovedStart));
            comparison.Run();
            _rest.First = comparison.Position;
            Report((double)(_rest.First - first) / (end - first));
        }

        async Task FillAsync(CommittedReader reader, OffsetComparison.Side side)
        {
            await (side.IsEmpty && reader.Offset < end ? reader.ReadAsync(side.Batches) : Task.CompletedTask);
            side.ReadTo = reader.Offset;
        }
    }

    /// <summary>A tombstone can expire during a read, so only a difference that is found twice counts.</summary>
    private async Task CompareKeysAsync()
    {
        bool hasDiffered = false;
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            (long first, long end) = await BeginAsync();
            if (first >= end)
            {
                return;
            }

            KeyComparison comparison = new(new(first, end, DigestRange.MaxParts), run.Time.GetTimestamp());
            (long sourceStart, long copyStart) = (_source.Offset, _copy.Offset);
            do
            {
                (_source.Offset, _copy.Offset) = (sourceStart, copyStart);
                await PassAsync(comparison, first, end);
            }
            while (comparison.EndPass());

            if (Math.Max(_source.MovedStart, _copy.MovedStart) > first)
            {
                continue;
            }

            if (comparison.Differences.Count == 0 || hasDiffered)
            {
                _differences = comparison.Differences;
                return;
            }

            hasDiffered = true;
        }

        throw new MirrorException(ErrorCode.OffsetOutOfRange, "retention has deleted records during each attempt");
    }

    private async Task PassAsync(KeyComparison comparison, long first, long end)
    {
        Queue<ReadOnlyMemory<byte>> batches = [];
        await ReadAsync(_source, () => end);
        await ReadAsync(_copy, () => end);

        // The last response of the source can have reached beyond the range, before the copy had added its keys.
        _source.Offset = _copy.Offset = end;
        await ReadAsync(_copy, () => _copy.StableEnd);
        await ReadAsync(_source, () => _source.StableEnd);

        async Task ReadAsync(CommittedReader reader, Func<long> until)
        {
            while (reader.Offset < until())
            {
                await reader.ReadAsync(batches);
                while (batches.TryDequeue(out var bytes) && RecordBatchView.TryParse(bytes.Span, out var batch))
                {
                    comparison.Add(batch, isCopy: reader == _copy);
                }

                double reached = (Math.Min(_source.Offset, end) / 2.0) + (Math.Min(_copy.Offset, end) / 2.0);
                Report((reached - first) / (end - first));
            }
        }
    }

    private void Report(double part)
    {
        run.AddProgress(Math.Max(0, part - _reported));
        _reported = Math.Max(_reported, part);
    }

    private VerifyFinding FindingOf(CopyDifference difference)
    {
        (string state, string detail) = difference.Kind switch
        {
            DifferenceKind.Missing => (VerifyStates.Missing, "only the source has these records"),
            DifferenceKind.Extra => (VerifyStates.Extra, "only the copy has these records"),
            _ when IsCompacted => (VerifyStates.Different, "the last records of some keys are not the same"),
            _ => (VerifyStates.Different, "records among these offsets are not the same"),
        };
        return new(name.Topic, name.Partition, difference.First, difference.End, state, detail);
    }
}
