using System.Collections;
using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.Dev;

/// <summary>Starts a process in a session of its own, with its output in a file. .NET's Process can do neither.
/// </summary>
internal static unsafe partial class UnixSpawn
{
    // The size of the buffers for posix_spawn's opaque structures, in 8-byte words. It is more than glibc, musl and
    // macOS need.
    private const int StructureWords = 128;
    private const int ReadOnly = 0;
    private const int ReadableAndWritable = 0b110_110_110;

    // O_WRONLY, O_CREAT and O_APPEND
    private static int Appending => OperatingSystem.IsLinux() ? 0x441 : 0x209;

    // POSIX_SPAWN_SETSID, and on macOS POSIX_SPAWN_CLOEXEC_DEFAULT
    private static short Detached => (short)(OperatingSystem.IsLinux() ? 0x80 : 0x4400);

    /// <exception cref="IOException">The program did not start.</exception>
    public static int Start(string[] command, string outputFile)
    {
        long* actions = stackalloc long[StructureWords];
        long* attributes = stackalloc long[StructureWords];
        Check(InitActions(actions));
        Check(InitAttributes(attributes));
        try
        {
            Check(SetFlags(attributes, Detached));
            Check(AddOpen(actions, 0, "/dev/null", ReadOnly, 0));
            Check(AddOpen(actions, 1, outputFile, Appending, ReadableAndWritable));
            Check(AddCopy(actions, 1, 2));
            foreach (int descriptor in OtherDescriptors())
            {
                Check(AddClose(actions, descriptor));
            }

            IEnumerable<string> variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
                .Select(variable => $"{variable.Key}={variable.Value}");
            Check(Spawn(out int pid, command[0], actions, attributes, [.. command, null], [.. variables, null]));
            return pid;
        }
        finally
        {
            _ = DestroyActions(actions);
            _ = DestroyAttributes(attributes);
        }

        void Check(int error)
        {
            if (error != 0)
            {
                throw new IOException(
                    $"cannot start {command[0]} with its output in {outputFile}: "
                    + Marshal.GetPInvokeErrorMessage(error));
            }
        }
    }

    // The descriptors to close in the new process. The user's shell can have passed on pipes and locks, which the node
    // would hold for as long as it runs. On macOS, a flag in Detached closes them.
    private static IEnumerable<int> OtherDescriptors() => OperatingSystem.IsLinux()
        ? Directory.GetFileSystemEntries("/proc/self/fd").Select(file => NodeFiles.ParseNumber(Path.GetFileName(file)))
            .OfType<int>().Where(descriptor => descriptor > 2)
        : [];

    [LibraryImport("libc", EntryPoint = "posix_spawnp", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Spawn(
        out int pid, string file, long* actions, long* attributes, string?[] arguments, string?[] variables);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    private static partial int InitActions(long* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    private static partial int DestroyActions(long* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_addopen", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int AddOpen(long* actions, int descriptor, string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    private static partial int AddCopy(long* actions, int source, int target);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_addclose")]
    private static partial int AddClose(long* actions, int descriptor);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static partial int InitAttributes(long* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    private static partial int DestroyAttributes(long* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static partial int SetFlags(long* attributes, short flags);
}
