using KRaftSharp.Server.Backup.Format;

namespace KRaftSharp.Server.Backup.Archive;

/// <summary>The decision between a run that wants to write its point and a prune that takes it for dead. Each creates
/// the same file, so that only one of them wins, whatever the clocks say.</summary>
internal static class RunClaim
{
    /// <summary>Returns true if no prune has removed or will remove the run's files.</summary>
    public static async Task<bool> TryKeepAsync(BackupArchive archive, string run, CancellationToken cancellation) =>
        await archive.TryCreateAsync(BackupKeys.Claim(run), "keep\n"u8.ToArray(), cancellation)
        && await archive.TryReadAllAsync(BackupKeys.Started(run), cancellation) is not null;

    /// <summary>Removes the files of a run, unless it has claimed them or has written its point.</summary>
    public static async Task<bool> TryRemoveAsync(BackupArchive archive, string run, CancellationToken cancellation)
    {
        string claim = BackupKeys.Claim(run);
        if (!await archive.TryCreateAsync(claim, "remove\n"u8.ToArray(), cancellation))
        {
            return false;
        }

        // A run deletes its claim after it has written its point.
        bool isDead = (await archive.ListPointsAsync(cancellation)).Next <= BackupKeys.NumberOf(run);
        if (isDead)
        {
            await RemoveFilesAsync(archive, run, cancellation);
        }

        // Without the file of its start, the run can no longer keep anything.
        await archive.DeleteAsync([claim], cancellation);
        return isDead;
    }

    /// <summary>Removes all files of a run but its claim.</summary>
    public static async Task RemoveFilesAsync(BackupArchive archive, string run, CancellationToken cancellation)
    {
        string folder = BackupKeys.FolderOf(run);
        await archive.AbortWritesAsync(folder, DateTimeOffset.MaxValue, cancellation);
        IEnumerable<string> keys = (await archive.ListAsync(folder, cancellation)).Select(entry => entry.Key);
        await archive.DeleteAsync([.. keys.Where(key => key != BackupKeys.Claim(run))], cancellation);
    }
}
