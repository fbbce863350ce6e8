using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Slows the restore of a tiered topic down to the pace of the brokers' uploads. Thread-safe.</summary>
/// <remarks>A tiered topic of 10 TB can be restored to disks of 1 TB, but only if the brokers upload and delete its
/// segments as fast as they arrive. So the restore pauses while a disk has less than a quarter of the free space that
/// it had at first. It fails if such a pause lasts 15 minutes.</remarks>
/// <param name="readRoom">Returns the free bytes of each disk that reports them, under a name that can be shown to the
/// user.</param>
internal sealed class UploadPace(
    Func<CancellationToken, Task<Dictionary<string, long>>> readRoom, BackupServices services)
{
    private const long MaxStepBytes = 256 << 20;

    // By default, a broker removes uploaded segments every five minutes, and deletes their files a minute later.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _floors = [];
    private Task _step = Task.CompletedTask;
    private long _stepBytes;
    private long _written;
    private bool _hasWaited;

    /// <summary>Completes when the bytes may be written.</summary>
    public Task WaitAsync(int bytes, CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (_step.IsCanceled || (_step.IsCompletedSuccessfully && _written >= _stepBytes))
            {
                (_step, _written) = (NextStepAsync(cancellation), 0);
            }

            _written += bytes;
            return _step;
        }
    }

    /// <summary>Waits until each disk has enough free space, and sets the number of bytes that may be written before
    /// the disks are checked again.</summary>
    private async Task NextStepAsync(CancellationToken cancellation)
    {
        for (TimeSpan waited = default; ; waited += Pause)
        {
            Dictionary<string, long> room = await readRoom(cancellation);
            room.ToList().ForEach(disk => _floors.TryAdd(disk.Key, disk.Value / 4));
            if (room.Keys.FirstOrDefault(disk => room[disk] < _floors[disk]) is not { } low)
            {
                _stepBytes = room.Values.Select(free => free / 8).Append(MaxStepBytes).Min();
                return;
            }

            if (waited >= MaxWait)
            {
                throw new BackupException(
                    $"{low} is nearly full, and tiered storage frees no space",
                    "check the store with 'kraftsharp cluster health', or lower the topics' local retention");
            }

            if (!_hasWaited)
            {
                _hasWaited = true;
                services.Warn($"{low} is nearly full, so the restore waits for the uploads to tiered storage");
            }

            await Task.Delay(Pause, services.Time, cancellation);
        }
    }
}
