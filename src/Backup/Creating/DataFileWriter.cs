using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Creating;

/// <summary>Writes the pieces of a run into data files, while their readers continue. Thread-safe.</summary>
/// <param name="readers">The number of readers, each of which fills one buffer at a time.</param>
/// <param name="firstNumber">The number of files that the run has written before.</param>
internal sealed class DataFileWriter(BackupArchive archive, string run, TaskGroup group, int readers, int firstNumber)
{
    // One for the small pieces, and one for a write while all readers are busy.
    private const int SpareBuffers = 2;

    private readonly FileBuffers _buffers = new(readers + SpareBuffers, archive.Services);
    private readonly List<DataFile> _files = [];
    private (byte[] Buffer, List<Piece> Pieces)? _pack;

    /// <summary>The files whose write has begun, by number. A piece names its partition by the reader's choice.
    /// </summary>
    public IReadOnlyList<DataFile> Files => _files;

    public Task<byte[]> RentAsync(int minBytes) => _buffers.RentAsync(minBytes, group.Token);

    public void Return(byte[] buffer) => _buffers.Return(buffer);

    /// <summary>Takes a rented buffer that begins with a piece.</summary>
    /// <param name="isLast">True for a partition's last piece. No other can wait for company, because the files
    /// have a partition's pieces in order.</param>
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
