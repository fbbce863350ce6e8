using System.Runtime.InteropServices;
using KRaftSharp.Broker.Config;

namespace KRaftSharp.Server.Hosting;

/// <summary>Finds the directories of a node that lie in memory. For example, /tmp is a tmpfs on many systems. A node
/// works there as usual, and loses all its records when the machine restarts.</summary>
internal static partial class MemoryVolumes
{
    // struct statfs, in words of 64 bits.
    private const int StatFields = 32;
    private const int TypeAt = 0;
    private const long Tmpfs = 0x01021994;
    private const long Ramfs = 0x858458F6;

    /// <summary>Returns a warning for each such directory. It finds them only on 64-bit Linux.</summary>
    public static IEnumerable<string> Warnings(NodeConfig config) =>
        Warnings(config.LogDirectories.Append(config.MetadataDirectory).Distinct());

    public static IEnumerable<string> Warnings(IEnumerable<string> directories) =>
        from directory in directories
        where OperatingSystem.IsLinux() && Environment.Is64BitProcess && IsInMemory(directory)
        select $"the directory {directory} is in memory (tmpfs or ramfs), so its data is lost when the machine or the "
            + "container restarts. To keep the data, put log.dirs and metadata.log.dir on a disk";

    private static bool IsInMemory(string directory)
    {
        Span<long> fields = stackalloc long[StatFields];
        return StatVolume(directory, fields) == 0 && fields[TypeAt] is Tmpfs or Ramfs;
    }

    [LibraryImport("libc", EntryPoint = "statfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatVolume(string path, Span<long> fields);
}
