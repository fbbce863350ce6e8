using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.Output;

/// <summary>Opens the standard input. It is empty if the process was started without one.</summary>
/// <remarks>The runtime then uses descriptor 0 for a pipe of its own, which never ends. An inherited descriptor is
/// never marked close-on-exec; those of the runtime are.</remarks>
internal static partial class StandardInput
{
    private const int GetDescriptorFlags = 1;
    private const int CloseOnExec = 1;

    public static Stream Open() => OperatingSystem.IsWindows() || (Control(0, GetDescriptorFlags) & CloseOnExec) == 0
        ? Console.OpenStandardInput()
        : Stream.Null;

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command);
}
