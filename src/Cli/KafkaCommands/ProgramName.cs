using System.Runtime.InteropServices;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Reads the name by which the process was started. .NET reports only the target of a link.</summary>
internal static partial class ProgramName
{
    private const string CommandLine = "/proc/self/cmdline";

    public static string Read()
    {
        if (OperatingSystem.IsMacOS())
        {
            return Marshal.PtrToStringUTF8(GetProgramName()) ?? "";
        }

        return OperatingSystem.IsWindows() ? Environment.ProcessPath ?? "" : ReadOnLinux();
    }

    private static string ReadOnLinux() =>
        File.Exists(CommandLine) ? File.ReadAllText(CommandLine).Split('\0', 2)[0] : ReadWithoutProc();

    // A chroot can lack /proc. Both glibc and musl keep argv[0] in this variable.
    private static string ReadWithoutProc() =>
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "program_invocation_name", out nint address)
            ? Marshal.PtrToStringUTF8(Marshal.ReadIntPtr(address)) ?? ""
            : "";

    [LibraryImport("libc", EntryPoint = "getprogname")]
    private static partial nint GetProgramName();
}
