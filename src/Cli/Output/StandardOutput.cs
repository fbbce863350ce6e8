using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.Output;

/// <summary>Watches the reader of the standard output, which can end early, as <c>head</c> does.</summary>
/// <remarks>.NET ignores SIGPIPE, and its console stream ignores EPIPE.</remarks>
internal static partial class StandardOutput
{
    private const short PollOut = 0x4;
    private const short PollErrorOrHangUp = 0x8 | 0x10;
    private const nuint BytesToRead = 0x541B; // FIONREAD
    private const nuint BytesToSend = 0x5411; // SIOCOUTQ, which fails for a file
    private const int PipeSize = 1032; // F_GETPIPE_SZ, which fails for all but a pipe, with or without a name

    /// <summary>False for a terminal. Only Linux also tells a file from a pipe. A socket counts as a pipe, because
    /// Node.js and some shells use it as one.</summary>
    public static bool MayBePipe =>
        Console.IsOutputRedirected && (!OperatingSystem.IsLinux() || Control(1, UnreadBytes, out _) == 0);

    private static nuint UnreadBytes => Ask(1, PipeSize) > 0 ? BytesToRead : BytesToSend;

    /// <summary>Returns the bytes in the pipe that its reader has not taken. Only Linux tells them to the writer.
    /// </summary>
    public static int CountUnread() =>
        OperatingSystem.IsLinux() && Control(1, UnreadBytes, out int count) == 0 ? count : 0;

    public static bool IsClosed()
    {
        PollEntry entry = new() { Descriptor = 1, Events = PollOut, Returned = 0 };
        return OperatingSystem.IsWindows()
            ? WindowsConsole.IsOutputClosed()
            : Poll(ref entry, 1, 0) > 0 && (entry.Returned & PollErrorOrHangUp) != 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollEntry entry, nuint count, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(int descriptor, nuint request, out int result);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Ask(int descriptor, int command);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollEntry
    {
        public int Descriptor;
        public short Events;
        public short Returned;
    }
}
