using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>The restore of a history that is ten times as large as the disk.</summary>
public sealed class UploadPaceTests
{
    private const int DiskBytes = 1000;

    [Fact]
    public void Restore_WithSlowUploads_NeverFillsTheDisk() => Assert.InRange(MostUsed(bytesPerSecond: 30), 700, 900);

    [Fact]
    public void Restore_WithoutUploads_FailsAndNamesTheDisk() =>
        Assert.Contains("/data is nearly full", Assert.Throws<BackupException>(() => MostUsed(0)).Message);

    private static long MostUsed(int bytesPerSecond)
    {
        BackupWorld world = new(seed: 0);
        (long start, long written, long most) = (world.Time.NowMs, 0, 0);
        UploadPace pace = new(
            _ => Task.FromResult(new Dictionary<string, long> { ["/data"] = DiskBytes - Used() }),
            world.Archive.Services);
        return world.Run(async () =>
        {
            while (written < 10 * DiskBytes)
            {
                await pace.WaitAsync(10, default);
                written += 10;
                most = Math.Max(most, Used());
            }

            return most;
        });

        long Used() => written - ((world.Time.NowMs - start) * bytesPerSecond / 1000);
    }
}
