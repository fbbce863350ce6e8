using KRaftSharp.Backup.Running;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Joins the small pieces of each partition before a restore writes them. Different partitions can add at the
/// same time.</summary>
/// <remarks>A quiet partition in a backup with 1,000 restore points has up to 1,000 tiny pieces, and one request for
/// each would make the restore slow. With this buffer, the number of requests follows the bytes.</remarks>
internal sealed class JoinedPieces(RestoredPartition[] partitions, BatchHandler handle, BackupServices services)
{
    private const int Width = 16;

    // The buffer of one partition. All buffers together are at most as large as two data files.
    private readonly int _share =
        Math.Min(services.PackedBytes, 2 * services.FileBytes / Math.Max(partitions.Length, 1));

    private readonly Dictionary<RestoredPartition, Held> _held = partitions.ToDictionary(one => one, _ => new Held());

    /// <inheritdoc cref="BatchHandler"/>
    public async Task AddAsync(RestoredPartition partition, Memory<byte> batches, CancellationToken cancellation)
    {
        Held held = _held[partition];
        if (held.Length + batches.Length > _share)
        {
            await FlushAsync(partition, cancellation);
        }

        if (batches.Length > _share)
        {
            await handle(partition, batches, cancellation);
            return;
        }

        held.Bytes ??= GC.AllocateUninitializedArray<byte>(_share);
        batches.CopyTo(held.Bytes.AsMemory(held.Length));
        held.Length += batches.Length;
    }

    /// <summary>Passes the batches that are still buffered to the handler.</summary>
    public Task FinishAsync(CancellationToken cancellation) =>
        TaskGroup.ForEachAsync(partitions, Width, FlushAsync, cancellation);

    private async Task FlushAsync(RestoredPartition partition, CancellationToken cancellation)
    {
        if (_held[partition] is { Length: > 0 } held)
        {
            await handle(partition, held.Bytes.AsMemory(0, held.Length), cancellation);
            held.Length = 0;
        }
    }

    private sealed class Held
    {
        public byte[]? Bytes { get; set; }

        public int Length { get; set; }
    }
}
