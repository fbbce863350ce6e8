using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Cli.Output;

/// <summary>Opens the standard input. It is empty if the process was started without one.</summary>
/// <remarks>The runtime then uses descriptor 0 for a pipe of its own, which never ends. An inherited descriptor is
/// never marked close-on-exec; those of the runtime are.</remarks>
internal static partial class StandardInput
{
    private const int GetDescriptorFlags = 1;
    private const int CloseOnExec = 1;

    private static bool IsInherited => (Control(0, GetDescriptorFlags) & CloseOnExec) == 0;

    public static Stream Open() => OperatingSystem.IsWindows() || IsInherited
        ? Console.OpenStandardInput()
        : Stream.Null;

    /// <summary>
    /// Opens a redirected input a second time, to read it without consuming it. That works on Unix, where the reads of
    /// a file stream do not move the descriptor's position. Returns null on Windows, and if the input is not
    /// redirected.
    /// </summary>
    public static Stream? Peek() => OperatingSystem.IsWindows() || !IsInherited || !Console.IsInputRedirected
        ? null
        : new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command);
}
