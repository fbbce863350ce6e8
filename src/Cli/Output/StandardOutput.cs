using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.Output;

/// <summary>Detects that the reader of the standard output has ended, as <c>head</c> does.</summary>
/// <remarks>.NET ignores SIGPIPE, and its console stream ignores EPIPE.</remarks>
internal static partial class StandardOutput
{
    private const short PollOut = 0x4;
    private const short PollErrorOrHangUp = 0x8 | 0x10;

    public static bool IsClosed()
    {
        PollEntry entry = new() { Descriptor = 1, Events = PollOut, Returned = 0 };
        return OperatingSystem.IsWindows()
            ? WindowsConsole.IsOutputClosed()
            : Poll(ref entry, 1, 0) > 0 && (entry.Returned & PollErrorOrHangUp) != 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollEntry entry, nuint count, int timeoutMs);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollEntry
    {
        public int Descriptor;
        public short Events;
        public short Returned;
    }
}
