using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Creating;

/// <summary>Writes the pieces of a run into data files, while the readers that have filled them continue. Thread-safe.
/// </summary>
/// <remarks>A full piece gets a file of its own, by default of 8 MiB. The last piece of a partition is usually small,
/// and a run over 10,000 quiet partitions must not write 10,000 tiny objects. So last pieces below 1 MiB are packed
/// into shared files.</remarks>
/// <param name="readers">The number of readers, each of which fills one buffer at a time.</param>
/// <param name="firstNumber">The number of files that the run has written before.</param>
internal sealed class DataFileWriter(BackupArchive archive, string run, TaskGroup group, int readers, int firstNumber)
{
    // One buffer collects the small pieces, and one can be written while each reader fills its own.
    private const int SpareBuffers = 2;

    private readonly FileBuffers _buffers = new(readers + SpareBuffers, archive.Services);
    private readonly List<DataFile> _files = [];
    private (byte[] Buffer, List<Piece> Pieces)? _pack;

    /// <summary>The files whose write has begun, by number. Their pieces still name a partition by its
    /// <see cref="PieceWriter.Id"/>.</summary>
    public IReadOnlyList<DataFile> Files => _files;

    public Task<byte[]> RentAsync(int minBytes) => _buffers.RentAsync(minBytes, group.Token);

    public void Return(byte[] buffer) => _buffers.Return(buffer);

    /// <summary>Takes a rented buffer that begins with a piece.</summary>
    /// <param name="isLast">True for a partition's last piece. Only such a piece may wait for a shared file, because
    /// the files must have each partition's pieces in order.</param>
    public void Add(int partition, byte[] buffer, int size, PieceContents contents, bool isLast)
    {
        Piece piece = new(partition, 0, size, Crc32C.Compute(buffer.AsSpan(0, size)), contents);
        (byte[] Buffer, List<Piece> Pieces)? full = (buffer, [piece]);
        if (isLast && size < archive.Services.PackedBytes)
        {
            lock (_files)
            {
                if (_pack is ({ } pack, [.., { EndPosition: var end }] pieces) && size <= pack.Length - end)
                {
                    buffer.AsSpan(0, size).CopyTo(pack.AsSpan(end));
                    pieces.Add(piece with { Position = end });
                    _buffers.Return(buffer);
                    return;
                }

                (full, _pack) = (_pack, full);
            }
        }

        Write(full);
    }

    /// <summary>Begins to write the small pieces that are left, after all readers have ended.</summary>
    public void Flush() => Write(_pack);

    private void Write((byte[] Buffer, List<Piece> Pieces)? full)
    {
        if (full is not ({ } buffer, { } pieces))
        {
            return;
        }

        uint checksum = pieces.Skip(1).Aggregate(
            (uint)pieces[0].Checksum, static (sum, piece) => Crc32C.Join(sum, (uint)piece.Checksum, piece.Size));
        DataFile file;
        lock (_files)
        {
            _files.Add(file = new DataFile(firstNumber + _files.Count, pieces[^1].EndPosition, checksum, [.. pieces]));
        }

        _ = group.Start(async () =>
        {
            await archive.WriteAsync(BackupKeys.Batches(run, file.Number), buffer.AsMemory(0, file.Size), group.Token);
            _buffers.Return(buffer);
        });
    }
}
