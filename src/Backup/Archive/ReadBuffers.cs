using KRaftSharp.Backup.Running;

namespace KRaftSharp.Backup.Archive;

/// <summary>The buffers for reading data files. There are four for large files, to limit the memory. There are 64 for
/// small files, because their reads mostly wait for the round trip, and many must run at once. Thread-safe.</summary>
internal sealed class ReadBuffers(BackupServices services)
{
    private const int LargeFiles = 4;

    private readonly FileBuffers _large = new(LargeFiles, services);

    private readonly FileBuffers _small =
        new(FilesAhead.Width, services with { FileBytes = services.FileBytes / FilesAhead.Width });

    public Task<byte[]> RentAsync(int minBytes, CancellationToken cancellation) =>
        For(minBytes).RentAsync(minBytes, cancellation);

    public void Return(byte[] buffer) => For(buffer.Length).Return(buffer);

    private FileBuffers For(int bytes) => bytes <= services.FileBytes / FilesAhead.Width ? _small : _large;
}
