using KRaftSharp.Mirror.Sources;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Writing;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Mirror.Fetching;

/// <summary>Appends the batches of a fetch response from the source to this cluster's partitions. If they begin a new
/// leader epoch of the source, or follow offsets that the source has already deleted, it first stores that fact at the
/// controller. The next leader here needs it to check the source against its own log (<c>SourceChecks</c>).</summary>
internal sealed class FetchedWriter(string mirror, CopyWriter writer, MirrorServices services)
{
    /// <param name="done">Receives each partition, with its error or null.</param>
    public async Task WriteAsync(List<SourceBatches> pieces, Action<MirroredPartition, SourceError?> done)
    {
        List<SourceBatches> unrecorded = [];
        List<(SourceBatches Piece, Task<CopyResult> Result)> appends = [];
        foreach (SourceBatches piece in pieces)
        {
            if (await CheckMarkersAsync(piece) is { } undecided)
            {
                done(piece.Partition, undecided);
                continue;
            }

            piece.MayLackTombstones = piece.Read.HasGap && MayMissTombstones(piece.Partition);
            if (piece.NeedsRecord)
            {
                Reload(piece.Partition); // an attempt that timed out may have been stored
            }

            if (piece.NeedsRecord)
            {
                unrecorded.Add(piece);
            }
            else
            {
                appends.Add((piece, AppendAsync(piece.Partition, piece.Batches)));
            }
        }

        if (unrecorded.Count > 0)
        {
            foreach (SourceBatches piece in await RecordAsync(unrecorded, done))
            {
                appends.Add((piece, AppendAsync(piece.Partition, piece.Batches)));
            }
        }

        foreach ((SourceBatches piece, Task<CopyResult> result) in appends)
        {
            SourceError? error = Finish(piece.Partition, await result, piece.Batches.Length);
            done(piece.Partition, error ?? SourceChecks.CheckEnd(piece.Partition, piece.Read));
        }
    }

    /// <summary>Moves the log start as far towards the source's as the replicas allow by now.</summary>
    public async Task<SourceError?> MoveStartAsync(MirroredPartition partition) =>
        Finish(partition, await AppendAsync(partition, default), bytes: 0);

    private SourceError? Finish(MirroredPartition partition, CopyResult result, int bytes)
    {
        if (result.EndOffset > partition.EndOffset)
        {
            partition.NoteProgress(services.NowMs);
        }

        partition.EndOffset = Math.Max(partition.EndOffset, result.EndOffset);
        partition.Lag.Reach(partition.EndOffset);
        (long offset, long unreplicated) = partition.Window;
        partition.Window = partition.Partition.HighWatermark >= offset
            ? (partition.EndOffset, 0)
            : (offset, unreplicated + bytes);
        return result.Error switch
        {
            ErrorCode.None => null,
            ErrorCode.CorruptMessage => new($"The source has sent bad records. {result.Message}", NeedsOperator: true),
            _ => new(result.Message ?? $"The leader of {partition.Name} is changing here."),
        };
    }

    private async ValueTask<SourceError?> CheckMarkersAsync(SourceBatches piece)
    {
        MirroredPartition partition = piece.Partition;
        long staleEnd = piece.Batches.IsEmpty ? 0 : partition.FindStaleEnd(services.NowMs, services.Time.WallClockMs());
        if (!piece.Read.HasGap || partition.Position.IsStart || partition.Partition.Log.LastStableOffset >= staleEnd)
        {
            return null;
        }

        var open = (await writer.InspectAsync(partition.Partition, aborts: false))?.Open ?? [];
        return SourceChecks.CheckMarkers(
            piece, from one in open where one.FirstOffset < staleEnd select one.ProducerId);
    }

    private void Reload(MirroredPartition partition) =>
        partition.Stored = services.Image.Mirrors.Partition(partition.Topic.TopicId, partition.Name.Partition);

    private bool MayMissTombstones(MirroredPartition partition) =>
        services.Image.Mirrors.Closed(partition.Topic.TopicId) is { MayLackTombstones: false }
        && partition.MayMissTombstones(services.NowMs, services.Time.WallClockMs());

    private Task<CopyResult> AppendAsync(MirroredPartition partition, Memory<byte> batches)
    {
        // The start can pass the fetch offset while the source responds. The batches are valid all the same.
        long start = Math.Min(partition.SourceStart, partition.FirstOffset);
        return batches.IsEmpty && start <= partition.Partition.Log.LogStartOffset
            ? Task.FromResult(new CopyResult(ErrorCode.None, null, partition.EndOffset))
            : writer.AppendAsync(
                partition.Partition,
                new CopyAppend(partition.Topic.Owner, partition.LeaderEpoch, partition.FirstOffset, start, batches));
    }

    /// <summary>Stores the new facts of these pieces at the controller, and returns the pieces that may now be
    /// appended.</summary>
    private async Task<List<SourceBatches>> RecordAsync(
        List<SourceBatches> pieces, Action<MirroredPartition, SourceError?> done)
    {
        HashSet<int> fenced;
        try
        {
            fenced = [.. await services.Store.RecordAsync(mirror, pieces.ConvertAll(static one => one.ToProgress()))];
        }
        catch (MirrorException error)
        {
            pieces.ForEach(piece => done(piece.Partition, new($"Cannot store the mirror's state. {error.Message}")));
            return [];
        }

        List<SourceBatches> recorded = [];
        foreach ((int position, SourceBatches piece) in pieces.Index())
        {
            MirroredPartition partition = piece.Partition;
            if (fenced.Contains(position))
            {
                done(partition, new($"The leader or the state of {partition.Name} is changing here."));
                continue;
            }

            if (partition.Stored?.SkippedTo < partition.SkipTo && partition.SkipTo > partition.EndOffset)
            {
                MirrorLogMessages.Lost(
                    services.Logger, mirror, partition.EndOffset, partition.SkipTo - 1, partition.Name);
            }

            Reload(partition);
            partition.HasNewOrigin &= partition.RepeatsLastBatch;
            recorded.Add(piece);
        }

        return recorded;
    }
}
