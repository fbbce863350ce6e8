using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>Compares one partition with its source, up to the last stable offset at its beginning.</summary>
internal sealed class PartitionComparison(TopicPartition name, ILogReads theirs, ILogReads ours, ComparisonRun run)
    : IDisposable
{
    private readonly CommittedReader _source = new(theirs, run);
    private readonly CommittedReader _copy = new(ours, run);
    private IReadOnlyList<CopyDifference> _differences = [];
    private (long First, long End) _rest = (-1, -1);
    private double _reported;

    public bool IsCompacted { get; init; }

    /// <summary>The offset at which a topic that is writable has left its source, or null.</summary>
    public long? SwitchedAt { get; init; }

    private long MovedStart => Math.Max(_source.MovedStart, _copy.MovedStart);

    public async Task<List<VerifyFinding>> RunAsync()
    {
        List<VerifyFinding> findings = [];
        try
        {
            await (IsCompacted ? CompareKeysAsync() : CompareOffsetsAsync());
            if (SwitchedAt is { } switched && await FindLateAsync(switched) is { } late)
            {
                findings.Add(late);
            }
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
        // Ask the copy for its end before the source. The source only grows, so the copy's end can then be the higher
        // one only if something is wrong.
        _copy.Offset = await _copy.FindOffsetAsync(PeerMessages.Earliest);
        long end = SwitchedAt ?? await _copy.FindOffsetAsync(PeerMessages.Latest);
        long first = await _source.FindOffsetAsync(PeerMessages.Earliest);
        end = SwitchedAt ?? Math.Max(end, await _source.FindOffsetAsync(PeerMessages.Latest));

        // After the switch the copy has its own retention, so records below its log start do not count as missing.
        _source.Offset = first = SwitchedAt is null ? first : Math.Max(first, _copy.Offset);
        _copy.Offset = Math.Max(first, _copy.Offset);
        return _rest = (first, end);
    }

    private async Task CompareOffsetsAsync()
    {
        (long first, long end) = await BeginAsync();
        await PassAsync(first, end, keys: null);
    }

    /// <summary>A tombstone can expire during a read, so only a difference that is found twice counts.</summary>
    private async Task CompareKeysAsync() =>
        _differences = await FindOtherKeysAsync() is [] ? [] : await FindOtherKeysAsync();

    private async Task<IReadOnlyList<CopyDifference>> FindOtherKeysAsync()
    {
        (long first, long end) = await BeginAsync();
        KeyComparison keys = new(new(first, end, DigestRange.MaxParts), run.Time.GetTimestamp());
        long copyStart = _copy.Offset;
        do
        {
            (_source.Offset, _copy.Offset) = (first, copyStart);
            await PassAsync(first, end, keys);
            await ReviewAsync(keys, first, end);
            _source.Offset = end;
            await _source.ReadWhileAsync(
                () => keys.HasOpenKeys && _source.Offset < _source.StableEnd, batch => keys.Close(batch, end));
        }
        while (keys.EndPass(MovedStart));
        return keys.Differences;
    }

    private async Task PassAsync(long first, long end, KeyComparison? keys)
    {
        OffsetComparison comparison = new(end, keys) { Start = first };
        _differences = comparison.Differences;
        while (comparison.Position < end)
        {
            await Task.WhenAll(FillAsync(_source, comparison.Source), FillAsync(_copy, comparison.Copy));
            comparison.Start = Math.Max(first, MovedStart);
            comparison.Run();
            await (keys is { IsFull: true } ? ReviewAsync(keys, first, end) : Task.CompletedTask);
            _rest.First = keys is null ? comparison.Position : first;
            Report((double)(comparison.Position - first) / (end - first));
        }

        async Task FillAsync(CommittedReader reader, OffsetComparison.Side side)
        {
            await (side.IsEmpty && reader.Offset < end ? reader.ReadAsync(side.Batches) : Task.CompletedTask);
            side.ReadTo = reader.Offset;
        }
    }

    private async Task ReviewAsync(KeyComparison keys, long first, long end)
    {
        using CommittedReader copy = new(ours, run) { Offset = first };
        await copy.ReadWhileAsync(() => keys.HasOpenKeys && copy.Offset < Math.Max(end, copy.StableEnd), keys.Review);
        keys.EndReview();
    }

    /// <summary>Returns null if the source has only markers and aborted records after the switch.</summary>
    private async Task<VerifyFinding?> FindLateAsync(long switched)
    {
        long end = await _source.FindOffsetAsync(PeerMessages.Latest);
        (_source.Offset, _rest) = (switched, (switched, end));
        bool hasRecords = false;
        await _source.ReadWhileAsync(() => !hasRecords && _source.Offset < end, _ => hasRecords = true);
        return hasRecords || _source.MovedStart > switched
            ? VerifyFinding.Late(name.Topic, name.Partition, switched, end)
            : null;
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
            _ when IsCompacted && SwitchedAt < _copy.StableEnd => (VerifyStates.Different,
                "the last records of some keys are not the same, or they were deleted here after the switch"),
            _ when IsCompacted => (VerifyStates.Different, "the last records of some keys are not the same"),
            _ => (VerifyStates.Different, "records among these offsets are not the same"),
        };
        return new(name.Topic, name.Partition, difference.First, difference.End, state, detail);
    }
}
