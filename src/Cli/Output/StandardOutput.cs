using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.Output;

/// <summary>Watches the reader of the standard output, which can end early, as <c>head</c> does.</summary>
/// <remarks>.NET ignores SIGPIPE, and its console stream ignores EPIPE.</remarks>
internal static partial class StandardOutput
{
    private const short PollOut = 0x4;
    private const short PollError = 0x8;
    private const short PollHangUp = 0x10;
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
    public static int CountUnread()
    {
        if (!OperatingSystem.IsLinux() || Control(1, UnreadBytes, out int count) != 0)
        {
            return 0;
        }

        // A socket drops the bytes that its reader has left behind, and reports an error instead.
        return UnreadBytes == BytesToSend && HasEvent(PollError) ? Math.Max(count, 1) : count;
    }

    public static bool IsClosed() =>
        OperatingSystem.IsWindows() ? WindowsConsole.IsOutputClosed() : HasEvent(PollError | PollHangUp);

    private static bool HasEvent(short events)
    {
        PollEntry entry = new() { Descriptor = 1, Events = PollOut, Returned = 0 };
        return Poll(ref entry, 1, 0) > 0 && (entry.Returned & events) != 0;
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
