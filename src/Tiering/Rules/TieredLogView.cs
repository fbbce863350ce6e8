using KRaftSharp.Log;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Tiering.Rules;

/// <summary>A leader's log and its remote segments at one moment.</summary>
internal sealed record TieredLogView(
    RemoteSegmentList Segments, IReadOnlyList<EpochEntry> Epochs, long StartOffset, long LocalStartOffset,
    long EndOffset)
{
    public LogOptions Options { get; init; } = LogOptions.Default;

    /// <summary>The size of the local records from <see cref="TieredEnd"/> on.</summary>
    public long UntieredBytes { get; init; }

    public RemoteHistory History => Segments.In(Epochs, EndOffset);

    /// <summary>The first local offset that cannot be read from the store.</summary>
    public long TieredEnd => History.ReadableEnd(LocalStartOffset);

    /// <summary>The size of the whole log. Each record counts once, and failed copies do not count.</summary>
    public long SizeBytes => History.SizeBytes(StartOffset, TieredEnd) + UntieredBytes;

    /// <summary>On the partition's strand.</summary>
    public static TieredLogView Of(PartitionLog log, RemoteSegmentList segments)
    {
        TieredLogView view = new(
            segments, log.Epochs.Entries, log.LogStartOffset, log.LocalStartOffset, log.LogEndOffset);
        return view with { Options = log.Options, UntieredBytes = log.LocalBytesFrom(view.TieredEnd) };
    }
}
