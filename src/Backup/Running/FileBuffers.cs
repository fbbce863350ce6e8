namespace KRaftSharp.Backup.Running;

/// <summary>A fixed number of buffers for data files, which bounds the memory of a command. Thread-safe.</summary>
internal sealed class FileBuffers(int count, BackupServices services)
{
    private readonly Slots _available = new(count);
    private readonly Stack<byte[]> _free = [];

    /// <summary>Waits until a buffer is free. If the caller needs more than the usual size, it gets a new buffer that
    /// is not reused afterwards.</summary>
    public async Task<byte[]> RentAsync(int minBytes, CancellationToken cancellation)
    {
        await _available.WaitAsync(cancellation);
        services.BeforeFile();
        lock (_free)
        {
            return minBytes <= services.FileBytes && _free.TryPop(out byte[]? buffer)
                ? buffer
                : GC.AllocateUninitializedArray<byte>(Math.Max(minBytes, services.FileBytes));
        }
    }

    public void Return(byte[] buffer)
    {
        if (buffer.Length == services.FileBytes)
        {
            lock (_free)
            {
                _free.Push(buffer);
            }
        }

        _available.Release();
    }
}
