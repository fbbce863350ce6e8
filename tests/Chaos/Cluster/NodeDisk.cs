using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Chaos.Cluster;

/// <summary>A small file system for one node, which can be filled, frozen, and cut off from power.</summary>
/// <remarks>It is ext4 or Btrfs on a loop device if possible, because tmpfs cannot be frozen.</remarks>
internal sealed partial class NodeDisk(string directory, bool isBtrfs)
{
    private const string Size = "768m";
    private const int BlockBytes = 4096;

    // EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH: ext4 stops at once, and writes neither data nor its journal.
    private const uint Shutdown = 0x8004587D;
    private const uint WithoutFlush = 2;

    private readonly string _device = directory + ".device";

    /// <summary>False if no file system could be mounted. The disk cannot be filled then.</summary>
    public bool IsMounted { get; private set; }

    public bool CanFreeze { get; private set; }

    private string Ballast => Path.Combine(directory, "ballast");

    /// <summary>True if <see cref="TryRot"/> makes reads fail.</summary>
    public bool CanRot => isBtrfs;

    private string Image => Path.Combine(_device, "image");

    /// <summary>Mounts a file system whose image is in memory.</summary>
    public void Mount()
    {
        Directory.CreateDirectory(directory);
        Directory.CreateDirectory(_device);
        CanFreeze = Shell.Try("fsfreeze", "--version") && Shell.Try("mount", "-t", "tmpfs", "none", _device)
            && (isBtrfs
                ? Shell.Try("truncate", "-s", Size, Image) && Shell.Try("mkfs.btrfs", "-q", "-d", "single", Image)
                : Shell.Try("mkfs.ext4", "-q", "-m", "0", Image, Size))
            && Shell.Try("mount", "-o", "loop", Image, directory);
        if (isBtrfs)
        {
            Shell.Do("btrfs", "quota", "enable", directory);
        }

        IsMounted = CanFreeze || Shell.Try("mount", "-t", "tmpfs", "-o", $"size={Size}", "none", directory);
    }

    /// <summary>Mounts ext4 on a sparse image next to the directory, so that a flush reaches a real disk.</summary>
    public void MountOnRealDisk()
    {
        Directory.CreateDirectory(directory);
        Directory.CreateDirectory(_device);
        Shell.Do("mkfs.ext4", "-q", "-m", "0", Image, "8g");
        MountImage();
    }

    /// <summary>Discards all that has not been flushed, and mounts the disk again. The node must be dead.</summary>
    /// <exception cref="InvalidOperationException">A write without a flush has survived.</exception>
    public void CutPower()
    {
        string canary = Path.Combine(directory, "unflushed");
        using (SafeFileHandle file = File.OpenHandle(canary, FileMode.CreateNew, FileAccess.Write))
        {
            RandomAccess.Write(file, "lost"u8, fileOffset: 0);
            if (Ioctl(file, Shutdown, WithoutFlush) != 0)
            {
                throw new InvalidOperationException(
                    $"cannot cut the power of {directory}: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }

        Shell.Do("umount", directory);
        MountImage();
        if (new FileInfo(canary) is { Exists: true, Length: > 0 })
        {
            throw new InvalidOperationException($"{canary} has survived a power cut, so the cut proves nothing");
        }

        File.Delete(canary);
    }

    /// <summary>On Btrfs it fills a quota, so the disk reports room and preallocations fail.</summary>
    public void Fill()
    {
        if (isBtrfs)
        {
            Shell.Do("btrfs", "qgroup", "limit", "400m", directory);
        }

        Shell.Try("sh", "-c", $"dd if=/dev/zero of='{Ballast}' bs=1M >/dev/null 2>&1; test -s '{Ballast}'");
    }

    public void Free()
    {
        if (isBtrfs)
        {
            Shell.Do("btrfs", "qgroup", "limit", "none", directory);
        }

        File.Delete(Ballast);
    }

    /// <summary>Flips a bit of a file's block behind the file system. Returns false if it is not on the device.
    /// </summary>
    public bool TryRot(string path, long position)
    {
        byte[] block = new byte[BlockBytes];
        using (FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite))
        {
            file.Flush(flushToDisk: true);
            RandomAccess.Read(file.SafeFileHandle, block, position / BlockBytes * BlockBytes);
        }

        bool isFound = false;
        using FileStream device = new(Image, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 1 << 20);
        for (byte[] read = new byte[BlockBytes]; device.Read(read) == BlockBytes;)
        {
            if (read.AsSpan().SequenceEqual(block))
            {
                RandomAccess.Write(device.SafeFileHandle, [(byte)(read[^1] ^ 1)], device.Position - 1);
                isFound = true;
            }
        }

        Shell.Do("dd", $"if={path}", "iflag=nocache", "count=0");
        return isFound;
    }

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

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Ioctl(SafeFileHandle file, nuint request, in uint flags);

    private void MountImage() => Shell.Do("mount", "-o", "loop,discard", Image, directory);
}
