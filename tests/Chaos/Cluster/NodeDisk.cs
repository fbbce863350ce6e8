namespace KRaftSharp.Chaos.Cluster;

/// <summary>A small file system in memory for one node, which can be filled and frozen.</summary>
/// <remarks>It is ext4 on a loop device if possible, because tmpfs cannot be frozen.</remarks>
internal sealed class NodeDisk(string directory)
{
    private const string Size = "768m";

    private readonly string _device = directory + ".device";

    /// <summary>False if no file system could be mounted. The disk cannot be filled then.</summary>
    public bool IsMounted { get; private set; }

    public bool CanFreeze { get; private set; }

    private string Ballast => Path.Combine(directory, "ballast");

    public void Mount()
    {
        Directory.CreateDirectory(directory);
        Directory.CreateDirectory(_device);
        string image = Path.Combine(_device, "image");
        CanFreeze = Shell.Try("fsfreeze", "--version") && Shell.Try("mount", "-t", "tmpfs", "none", _device)
            && Shell.Try("mkfs.ext4", "-q", "-m", "0", image, Size)
            && Shell.Try("mount", "-o", "loop", image, directory);
        IsMounted = CanFreeze || Shell.Try("mount", "-t", "tmpfs", "-o", $"size={Size}", "none", directory);
    }

    public void Fill() =>
        Shell.Try("sh", "-c", $"dd if=/dev/zero of='{Ballast}' bs=1M >/dev/null 2>&1; test -s '{Ballast}'");

    public void Free() => File.Delete(Ballast);

    /// <summary>Makes every write wait in the kernel until <see cref="Thaw"/>. Reads pass.</summary>
    public void Freeze() => Shell.Do("fsfreeze", "--freeze", directory);

    public void Thaw()
    {
        if (CanFreeze)
        {
            Shell.Try("fsfreeze", "--unfreeze", directory);
        }
    }

    public void Unmount()
    {
        Shell.Try("umount", directory);
        Shell.Try("umount", "--lazy", _device); // the loop device releases its image a moment later
    }
}
