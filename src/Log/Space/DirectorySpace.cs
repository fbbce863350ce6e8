using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Space;

/// <summary>Decides which writes the disk of one directory still has room for. Thread-safe.</summary>
/// <remarks>
/// <para>A disk that is really full takes no committed offsets and no metadata either. So the node keeps a reserve, by
/// default 5 % of the disk and at most 1 GiB. With a reserve of 1 GiB, producers stop at 1 GiB of free space, and
/// in-sync followers and the cleaner at 512 MiB. The brokers' own topics stop last (<see cref="SpaceUse"/>). If another
/// program fills the disk, the <see cref="Ballast"/> is given up.</para>
/// <para><see cref="DirectorySpace.HasRoom"/> makes no system call. The space is measured by
/// <see cref="DirectorySpace.Refresh"/>, and whenever the node has written a sixteenth of what was left, so that no
/// producer is fast enough to pass the reserve unseen. See docs/internals/log.md.</para>
/// </remarks>
/// <param name="reserveBytes">The configured reserve, or -1 for <see cref="DefaultReserve"/>.</param>
public sealed class DirectorySpace(IStorage storage, string path, long reserveBytes)
{
    private const long MaxDefaultReserve = 1L << 30;
    private const long Unknown = long.MaxValue / 2;
    private const int MeasurementsPerRoom = 16;
    private const long MaxInodeReserve = 1000;
    private const long SmallCopyBytes = 1 << 20;

    // Paced deletions end this far above the reserve, so that their space is back before a producer is refused.
    private const long PacingMargin = 2L << 30;

    private readonly Lock _lock = new();
    private readonly Ballast _ballast = new(storage, path);
    private volatile Reading _reading = new(Unknown, 0, 0, IsLow: false);
    private volatile int _releases;
    private volatile float _inodeShare = float.PositiveInfinity;
    private long _bytesUntilMeasuring;

    // A quota or a thin volume refuses writes while the file system reports free space.
    private bool _wasRefused;

    public string Path => path;

    /// <summary>Null where deletions are not paced.</summary>
    /// <remarks>It learns of the space at once, because a start deletes files before the first refresh.</remarks>
    public DeletionPacer? Deletions
    {
        get;
        init
        {
            field = value;
            value?.HasSpace = IsAmple(Ask());
        }
    }

    /// <summary>True from the moment that the free space is below the reserve, until it is a quarter above.</summary>
    public bool IsLow => _reading.IsLow;

    public long ReserveBytes => _reading.Reserve;

    /// <summary>True if the disk is low because it lacks inodes, so that it can create no files.</summary>
    public bool LacksInodes => IsLow && _inodeShare < 1.25;

    /// <summary>The number of ballast files that were deleted to let a write pass.</summary>
    internal int Releases => _releases;

    /// <summary>Returns 5 % of a disk, but at most 1 GiB: a large disk that is 97 % full still has room.</summary>
    public static long DefaultReserve(long totalBytes) => Math.Min(totalBytes / 20, MaxDefaultReserve);

    public bool HasRoom(SpaceUse use, long bytes = 0)
    {
        Reading now = _reading;
        return use switch
        {
            SpaceUse.NewData when now.IsLow => false,
            SpaceUse.Coordination =>
                now.Free + now.Held - bytes >= Ballast.FileBytes(now.Reserve) * Ballast.Files / 2,
            _ => now.Free - bytes >= now.Reserve / 2,
        };
    }

    /// <summary>Tests the room for a copy that frees space or lets a replica go on. A small one may use the reserve,
    /// or a full disk could never be freed.</summary>
    /// <param name="totalBytes">The size of the whole copy, if a part of it is already written.</param>
    public bool HasRoomToTidy(long bytes, long? totalBytes = null) => HasRoom(SpaceUse.Upkeep, bytes)
        || ((totalBytes ?? bytes) <= SmallCopyBytes && HasRoom(SpaceUse.Coordination, bytes));

    /// <summary>Tests that the files of a new log leave the reserve of inodes. Asks the file system, because a topic
    /// can take thousands at once.</summary>
    public bool HasInodesForALog() => InodeShare() >= 1;

    /// <summary>Measures the space, and restores the ballast if there is room for it.</summary>
    public void Refresh()
    {
        lock (_lock)
        {
            (long free, long reserve) = Ask();
            int before = _ballast.Count;
            try
            {
                long fileBytes = Ballast.FileBytes(reserve);
                _ballast.Refill(fileBytes, free - reserve);

                // If the file system itself reports the shortage, its numbers can be trusted.
                _wasRefused = _wasRefused && free >= reserve && !_ballast.ProvesRoom(fileBytes);
            }
            catch (StorageException)
            {
                // The next write of a log takes a failed disk offline.
            }

            Publish(_ballast.Count == before ? (free, reserve) : Ask());
        }
    }

    internal void Wrote(long bytes)
    {
        if (Interlocked.Add(ref _bytesUntilMeasuring, -bytes) < 0 && _lock.TryEnter())
        {
            try
            {
                Publish(Ask());
            }
            finally
            {
                _lock.Exit();
            }
        }
    }

    /// <summary>Frees ballast after a write has found no space. Returns false if a retry is of no use.</summary>
    /// <param name="releases"><see cref="Releases"/> before that write. Writes that fail together share a file.</param>
    internal bool TryMakeRoom(int releases)
    {
        lock (_lock)
        {
            if (releases == _releases && _ballast.TryRelease())
            {
                _releases++;
                _wasRefused = true;
                Publish(Ask());
            }

            return releases != _releases;
        }
    }

    private static bool IsAmple((long Free, long Reserve) space) => space.Free - space.Reserve > PacingMargin;

    private (long Free, long Reserve) Ask()
    {
        try
        {
            (long total, long free) = storage.SpaceOf(path);
            if (total > 0 && free >= 0 && free <= total)
            {
                // The inodes count as the bytes that have the same ratio to their reserve.
                _inodeShare = InodeShare();
                double limit = _inodeShare < 2 ? _inodeShare * (double)ReserveOf(total) : Unknown;
                return (Math.Min(free, (long)limit), ReserveOf(total));
            }
        }
        catch (StorageException)
        {
            // Some file systems have no numbers. That is no reason to refuse a write.
        }

        return (Unknown, ReserveOf(Unknown));
    }

    /// <summary>Returns the usable inodes as a multiple of their reserve.</summary>
    private float InodeShare() => storage.InodesOf(path) is (long total, long usable)
        ? (float)usable / Math.Clamp(total / 20, 1, MaxInodeReserve)
        : float.PositiveInfinity;

    private long ReserveOf(long total) => reserveBytes < 0 ? DefaultReserve(total) : Math.Min(reserveBytes, total / 2);

    private void Publish((long Free, long Reserve) space)
    {
        (long free, long reserve) = (_wasRefused ? 0 : space.Free, space.Reserve);
        bool isLow = free < reserve + (IsLow ? reserve / 4 : 0);
        _reading = new Reading(free, reserve, _ballast.Count * Ballast.FileBytes(reserve), isLow);
        Deletions?.HasSpace = !isLow && IsAmple((free, reserve));
        Volatile.Write(ref _bytesUntilMeasuring, Math.Max(free, Ballast.FileBytes(reserve)) / MeasurementsPerRoom);
    }

    /// <param name="Held">The size of the ballast.</param>
    private sealed record Reading(long Free, long Reserve, long Held, bool IsLow);
}
