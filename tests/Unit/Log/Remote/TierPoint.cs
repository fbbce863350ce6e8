using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Running;
using KRaftSharp.Backup.Tier;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Log.Remote;

/// <summary>All that a restore gets from a store of tiered storage, for the last partition of one topic.</summary>
internal sealed record TierPoint(SavedTopic Topic, byte[] Batches, PlanItem[] Gaps)
{
    public SavedPartition Log => Topic.Partitions[^1];

    public IEnumerable<string> Losses => Gaps.Where(gap => gap.Result == PlanResults.Lost).Select(gap => gap.Detail);

    /// <param name="store">A store whose calls complete at once.</param>
    /// <param name="pieceBytes">The size of one read.</param>
    public static TierPoint Read(IObjectStore store, string topic, LayoutOptions? layout = null, int pieceBytes = 2500)
    {
        BackupServices services = new(new ManualTime(), new Prng(1), _ => { }) { FileBytes = pieceBytes };
        return ReadAsync(new BackupArchive(store, services), topic, layout ?? new()).GetAwaiter().GetResult();
    }

    private static async Task<TierPoint> ReadAsync(BackupArchive store, string name, LayoutOptions layout)
    {
        RestoreOptions options = new(new TopicPattern(name));
        TierBackup tier = await TierBackup.TryOpenAsync(store, layout, options, default) ?? throw store.NoPoint();
        SavedTopic topic = (await tier.Archive.ReadPointAsync(1, default)).Topics.Single();
        List<byte> batches = [];
        if (topic.Partitions[^1].Index is { } key)
        {
            IndexView view = new(key, await tier.Archive.ReadIndexAsync(key, default));
            foreach (DataFile file in view.Index.Files)
            {
                byte[] bytes = new byte[file.Size];
                await tier.Archive.ReadAsync(view.KeyOf(file), file.Size, 0, bytes, default);
                BackupFiles.CheckPiece(key, file.Pieces.Single(), bytes);
                batches.AddRange(bytes);
            }
        }

        return new TierPoint(topic, [.. batches], tier.Gaps);
    }
}
