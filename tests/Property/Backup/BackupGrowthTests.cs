using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Tests.Growth;

namespace KRaftSharp.Tests.Property.Backup;

public sealed class BackupGrowthTests
{
    private const int Runs = 4;

    [Fact]
    public void Heap_TenTimesTheFiles_IsTheSameForARunAndSomeBytesEachForAWholeCheck()
    {
        (Held few, Held many) = (Measure(batchesPerRun: 20), Measure(batchesPerRun: 200));

        int added = many.Files - few.Files;
        Assert.InRange(added, 500, 1000);
        Assert.InRange(many.Run, 1, few.Run + 100);
        Assert.InRange(many.Listing, 1, few.Listing + (16 * added));
        Assert.InRange(many.Needed, 1, few.Needed + (16 * added));
    }

    private static Held Measure(int batchesPerRun)
    {
        (BackupWorld world, SourceLog log) = (new(seed: 1), new(false));
        BackupArchive archive = world.Archive;
        world.Source.Load.Topics["ledger"] = new(new(1, 1), [log]);
        foreach (int batches in Enumerable.Repeat(batchesPerRun, Runs).Append(1))
        {
            for (int i = 0; i < batches; i++)
            {
                log.Append(world.Time.NowMs, [("k", new string('v', archive.Services.FileBytes / 2))], null);
            }

            world.Create();
        }

        (BackupPoint last, NeededFiles needed, IndexWalk walk) = (world.Points[^1].Point, new(), new(archive));
        walk.Add(last);
        while (world.Run(() => walk.NextAsync(0, default)) is { } view)
        {
            needed.Add(view);
        }

        EarlierFiles files = world.Run(() => EarlierFiles.CheckAsync(archive, last, last.Number + 1, default));
        return new(
            world.Store.Entries.Count, HeldBytes.Of(files) + List(BackupKeys.FolderOf(last.Run)),
            List(BackupKeys.Data), HeldBytes.Of(needed));

        long List(string prefix) => HeldBytes.Of(world.Run(() => DataListing.ReadAsync(archive, [], prefix, default)));
    }

    private sealed record Held(int Files, long Run, long Listing, long Needed);
}
