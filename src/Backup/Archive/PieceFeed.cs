using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Client;

namespace KRaftSharp.Backup.Archive;

/// <summary>Receives the checked batches of a piece, and may change them. The memory is valid until the returned task
/// ends.</summary>
internal delegate Task PieceHandler(
    TopicPartition partition, Piece piece, Memory<byte> batches, CancellationToken cancellation);

/// <summary>Reads pieces from a backup's data files, checks them, and passes them to a handler. A <see cref="Piece"/>
/// is a range of one partition's batches.</summary>
/// <remarks>Each file is read with one request, while the pieces of earlier files are still being handled. The pieces
/// of one partition arrive in order, and up to 16 partitions are handled side by side.</remarks>
internal sealed class PieceFeed
{
    private const int MaxHandlers = 16;

    private readonly Slots _handlers = new(MaxHandlers);
    private readonly Dictionary<TopicPartition, Task> _last = [];
    private readonly BackupArchive _archive;
    private readonly TaskGroup _group;
    private readonly ReadBuffers _buffers;

    private PieceFeed(BackupArchive archive, TaskGroup group) =>
        (_archive, _group, _buffers) = (archive, group, new ReadBuffers(archive.Services));

    /// <summary>Ends when all pieces that <paramref name="fill"/> has added are handled.</summary>
    public static Task RunAsync(BackupArchive archive, Func<PieceFeed, Task> fill, CancellationToken cancellation) =>
        TaskGroup.RunAsync(group => fill(new PieceFeed(archive, group)), cancellation);

    /// <summary>Ends when the reading of the last file has begun.</summary>
    public async Task AddAsync(IndexView view, PieceHandler handle)
    {
        foreach (DataFile file in view.Index.Files.Where(file => file.Pieces.Length > 0))
        {
            string key = view.KeyOf(file);
            int start = file.Pieces.Min(piece => piece.Position);
            int length = file.Pieces.Max(piece => piece.EndPosition) - start;
            byte[] buffer = await _buffers.RentAsync(length, _group.Token);
            Task read = _group.Start(
                () => _archive.ReadAsync(key, file.Size, start, buffer.AsMemory(0, length), _group.Token));
            List<Task> uses = [];
            foreach (Piece piece in file.Pieces)
            {
                TopicPartition partition = view.PartitionOf(piece);
                Task ready = Task.WhenAll(read, _last.GetValueOrDefault(partition, Task.CompletedTask));
                Memory<byte> bytes = buffer.AsMemory(piece.Position - start, piece.Size);
                uses.Add(_last[partition] = _group.Start(() => HandleAsync(ready, () =>
                {
                    BackupFiles.CheckPiece(key, piece, bytes.Span);
                    return handle(partition, piece, bytes, _group.Token);
                })));
            }

            _ = _group.Start(async () =>
            {
                await Task.WhenAll(uses);
                _buffers.Return(buffer);
            });
        }
    }

    private async Task HandleAsync(Task ready, Func<Task> handle)
    {
        // This task does not fail. If the read or the previous piece has failed, the group is cancelled, and the wait
        // for a handler throws.
        await ready;
        await _handlers.WaitAsync(_group.Token);
        try
        {
            await handle();
        }
        finally
        {
            _handlers.Release();
        }
    }
}
