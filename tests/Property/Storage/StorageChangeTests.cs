using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Storage;

[Trait("Category", "Slow")]
public sealed class StorageChangeTests
{
    private static readonly StorageChange[] Changes = Enum.GetValues<StorageChange>();

    [Property(MaxTest = 15)]
    public void OneNode_AnyChanges_KeepsEveryRecordOrRefusesToStart(DoNotShrink<DoNotSize<ulong>> seed) =>
        Run(seed.Item.Item, 1);

    [Property(MaxTest = 6)]
    public void ThreeNodes_AnyChanges_KeepEveryRecordOrRefuseToStart(DoNotShrink<DoNotSize<ulong>> seed) =>
        Run(seed.Item.Item, 3);

    private static void Run(ulong seed, int nodes)
    {
        Prng random = new(seed);
        StorageRun run = new(seed, nodes);
        for (int i = 0; i < 10; i++)
        {
            StorageChange change = Changes[random.Below(Changes.Length)];
            bool isHarmless = change is StorageChange.AddDirectoryLast or StorageChange.AddTrailingSlashes
                or StorageChange.PinMetadataDirectory or StorageChange.MoveMetadataLog or StorageChange.MovePartition;
            Assert.True(run.Step(change) || !isHarmless, $"seed {seed}: {change} was refused");
        }
    }
}
