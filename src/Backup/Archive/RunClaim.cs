using KRaftSharp.Backup.Format;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Backup.Archive;

/// <summary>Decides the race between a run of <c>backup create</c> and a prune that takes this run for dead.</summary>
/// <remarks>A prune removes the files of a run that has written nothing for a day. But that run may only be slow, and
/// would then write a restore point whose files are gone. So both first try to create the run's file <c>claim</c>, with
/// the text "keep" or "remove". The store creates a file only once, so only one of them wins, whatever the clocks say.
/// See docs/internals/backup-format.md.</remarks>
internal static class RunClaim
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    /// <summary>Returns true if no prune has removed or will remove the run's files.</summary>
    public static async Task<bool> TryKeepAsync(BackupArchive archive, string run, CancellationToken cancellation) =>
        await archive.TryCreateAsync(BackupKeys.Claim(run), "keep\n"u8.ToArray(), cancellation)
        && await archive.TryReadAllAsync(BackupKeys.Started(run), cancellation) is not null;

    /// <summary>Lets the runs that have claimed one number write their point one after another.</summary>
    /// <remarks>Only one run can create a point's file, if the store honours the condition "only if absent". Some S3
    /// servers ignore it. But of two runs, at least one sees the other's claim, and pauses here; it then finds the
    /// other's point and gives up. It does not wait for that claim to vanish, because the other run can be dead.
    /// </remarks>
    public static async Task WaitForTurnAsync(BackupArchive archive, string run, CancellationToken cancellation)
    {
        string[] others =
        [
            .. from file in await archive.ListAsync(BackupKeys.RunsOf(BackupKeys.NumberOf(run)), cancellation)
               let other = BackupKeys.RunOf(file.Key)
               where other is not null && other != run && file.Key == BackupKeys.Claim(other)
               select other,
        ];
        if (others.Length > 0)
        {
            int earlier = others.Count(other => string.CompareOrdinal(other, run) < 0);
            await Task.Delay(Turn * (1 + earlier), archive.Services.Time, cancellation);
        }
    }

    /// <summary>Deletes the files <c>started</c> and <c>claim</c> of a run that has written its point, if the store
    /// allows that.</summary>
    public static async Task ReleaseAsync(BackupArchive archive, string run)
    {
        try
        {
            await archive.DeleteAsync([BackupKeys.Started(run), BackupKeys.Claim(run)], CancellationToken.None);
        }
        catch (ObjectStoreException error) when (error.Error is ObjectStoreError.Denied or ObjectStoreError.Locked)
        {
            // A well-protected backup denies deletions to the job that adds points. A prune removes the two files
            // later.
        }
    }

    /// <summary>Removes the files of a run, unless it has claimed them or has written its point.</summary>
    public static async Task<bool> TryRemoveAsync(BackupArchive archive, string run, CancellationToken cancellation)
    {
        string claim = BackupKeys.Claim(run);
        if (!await archive.TryCreateAsync(claim, "remove\n"u8.ToArray(), cancellation))
        {
            return false;
        }

        // A run that has written its point deletes its claim, so winning the claim does not prove that the run is dead.
        // The list of points decides.
        bool isDead = (await archive.ListPointsAsync(cancellation)).Next <= BackupKeys.NumberOf(run);
        if (isDead)
        {
            await RemoveFilesAsync(archive, run, cancellation);
        }

        // The claim can be deleted now. If a run that was taken for dead is only slow and then wins a new claim, it
        // still gives up, because TryKeepAsync also needs the file "started", which has just been removed.
        await archive.DeleteAsync([claim], cancellation);
        return isDead;
    }

    /// <summary>Removes all files of a run but its claim.</summary>
    public static async Task RemoveFilesAsync(BackupArchive archive, string run, CancellationToken cancellation)
    {
        string folder = BackupKeys.FolderOf(run);
        await archive.AbortWritesAsync(folder, DateTimeOffset.MaxValue, cancellation);
        IEnumerable<string> keys = (await archive.ListAsync(folder, cancellation)).Select(entry => entry.Key);
        await archive.DeleteAsync([.. keys.Except([BackupKeys.Claim(run), BackupKeys.Started(run)])], cancellation);

        // This file goes last, because a prune takes a run without it for a finished one, and would keep the rest.
        await archive.DeleteAsync([BackupKeys.Started(run)], cancellation);
    }
}
