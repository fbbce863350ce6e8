using System.Buffers.Text;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>Flushes many files with one flush of their file system, which needs a fraction of the CPU time.</summary>
/// <remarks>Only on ext4 and XFS, because elsewhere syncfs can promise less than fsync. Before Linux 5.17 it could
/// also hide errors.</remarks>
internal static partial class SharedSync
{
    public const int MinFiles = 8;

    // A flush of the file system also waits for all other unwritten data of the machine, so it is used only while there
    // is little. That also excludes large writes, which would gain nothing.
    private const long MaxDirtyBytesPerFile = 64 << 10;

    // struct statfs, in words of 64 bits.
    private const int StatFields = 32;
    private const int TypeAt = 0;
    private const long Ext4 = 0xEF53;
    private const long Xfs = 0x58465342;

    public static bool IsSupported { get; } = FileStatus.IsSupported
        && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64
        && Environment.OSVersion.Version >= new Version(5, 17);

    /// <summary>Returns false if nothing is certain. A file with an error keeps it for its own flush.</summary>
    /// <exception cref="StorageException">A file cannot be opened again.</exception>
    public static bool TryFlush(IReadOnlyList<DiskFile> files)
    {
        if (files[0].Volume is not { } volume || files.Any(file => file.Volume != volume)
            || !(DirtyBytes() <= files.Count * MaxDirtyBytesPerFile)
            || files[0].Use(static (handle, _) => SyncVolume(handle), 0) != 0)
        {
            return false;
        }

        // Without a journal, ext4 writes the files' sizes only after it has emptied the disk's cache.
        files[0].Flush();
        return files.All(static file => file.HasNoWriteError());
    }

    /// <summary>Returns the device of a file, or null if its file system is of another kind.</summary>
    public static long? VolumeOf(SafeFileHandle file)
    {
        Span<long> fields = stackalloc long[StatFields];
        return StatVolume(file, fields) == 0 && fields[TypeAt] is Ext4 or Xfs ? FileStatus.Of(file)?.Device : null;
    }

    /// <summary>Returns the bytes that the whole machine has yet to write, or null if that is unknown.</summary>
    private static long? DirtyBytes()
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle("/proc/meminfo");
            Span<byte> text = stackalloc byte[2048];
            text = text[..RandomAccess.Read(file, text, 0)];
            return (KilobytesOf(text, "\nDirty:"u8) + KilobytesOf(text, "\nWriteback:"u8)) << 10;
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            return null;
        }
    }

    private static long? KilobytesOf(ReadOnlySpan<byte> text, ReadOnlySpan<byte> name) =>
        text.IndexOf(name) is >= 0 and int at
        && Utf8Parser.TryParse(text[(at + name.Length)..].TrimStart((byte)' '), out long value, out _)
            ? value
            : null;

    [LibraryImport("libc", EntryPoint = "syncfs")]
    private static partial int SyncVolume(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fstatfs")]
    private static partial int StatVolume(SafeFileHandle file, Span<long> fields);
}
