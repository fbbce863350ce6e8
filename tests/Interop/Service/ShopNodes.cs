using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Service;

/// <summary>Three nodes with a remote store in a folder. They share one small disk, which can be filled.</summary>
internal sealed class ShopNodes : ThreeNodes
{
    // Below the reserve, so that the nodes refuse records.
    private const long FreeBytesWhenFull = 20 << 20;

    public bool HasLocalOrders => Enumerable.Range(1, Count)
        .SelectMany(node => Directory.GetDirectories(PathOf($"{node}"), "orders-*"))
        .SelectMany(folder => new DirectoryInfo(folder).GetFiles("*.log")).Any(file => file.Exists && file.Length > 0);

    protected override string Configs => """
        offsets.topic.num.partitions=3
        kraftsharp.disk.reserve.bytes=67108864
        remote.log.storage.system.enable=true
        kraftsharp.remote.storage.url=file://{data}/tier
        rlmm.config.remote.log.metadata.topic.num.partitions=1
        remote.log.manager.task.interval.ms=500
        log.retention.check.interval.ms=500
        """;

    public void HideStore() => Directory.Move(PathOf("tier"), PathOf("away"));

    public void ReturnStore() => Directory.Move(PathOf("away"), PathOf("tier"));

    public void FillDisk() => File.OpenHandle(
        PathOf("filler"), FileMode.CreateNew, FileAccess.Write,
        preallocationSize: new DriveInfo(PathOf()).AvailableFreeSpace - FreeBytesWhenFull).Dispose();

    public void FreeDisk() => File.Delete(PathOf("filler"));

    protected override async Task UpAsync()
    {
        await Shell.RunAsync("mount", ["-t", "tmpfs", "-o", "size=384m", "none", PathOf()]);
        await base.UpAsync();
    }

    protected override async Task DownAsync()
    {
        await base.DownAsync();
        await Shell.RunAsync("umount", [PathOf()]);
    }
}
