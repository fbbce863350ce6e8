using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace KRaftSharp.Cli.Output;

/// <summary>Gives the tool on Windows what a Unix terminal has by default: UTF-8, escape codes, and a way to see that
/// a pipe is closed.</summary>
internal static partial class WindowsConsole
{
    private const int Output = -11;
    private const int Error = -12;
    private const uint Utf8CodePage = 65001;
    private const uint EscapeCodes = 0x1 | 0x4; // ENABLE_PROCESSED_OUTPUT, ENABLE_VIRTUAL_TERMINAL_PROCESSING
    private const int PipeInformation = 24; // FILE_PIPE_LOCAL_INFORMATION: ten numbers, of which the ninth is the state
    private const int PipeClosing = 4;

    /// <summary>
    /// False for an old Windows console, which would print escape codes as text instead of obeying them.
    /// </summary>
    public static bool ShowsEscapeCodes =>
        !OperatingSystem.IsWindows() || (HasEscapeCodes(Output) && HasEscapeCodes(Error));

    /// <summary>Changes the console until the process ends. Does nothing on other systems.</summary>
    public static void Prepare()
    {
        if (!OperatingSystem.IsWindows())
        {
            return;
        }

        // The shell shares the console, and expects its own settings back.
        Action? restore = null;
        (uint input, uint output) = (GetConsoleCP(), GetConsoleOutputCP());
        if (input != Utf8CodePage && !Console.IsInputRedirected && SetConsoleCP(Utf8CodePage))
        {
            restore += () => SetConsoleCP(input);
        }

        if (output != Utf8CodePage && SetConsoleOutputCP(Utf8CodePage))
        {
            restore += () => SetConsoleOutputCP(output);
        }

        // Without a console, .NET would write text to a pipe in the code page of the system.
        if (output == 0)
        {
            Console.SetOut(Utf8Writer(Console.OpenStandardOutput()));
            Console.SetError(Utf8Writer(Console.OpenStandardError()));
        }

        foreach (nint handle in new[] { GetStdHandle(Output), GetStdHandle(Error) })
        {
            if (GetConsoleMode(handle, out uint mode) && (mode & EscapeCodes) != EscapeCodes
                && SetConsoleMode(handle, mode | EscapeCodes))
            {
                restore += () => SetConsoleMode(handle, mode);
            }
        }

        AppDomain.CurrentDomain.ProcessExit += (_, _) => restore?.Invoke();
    }

    /// <summary>True if the standard output is a pipe that its reader has closed.</summary>
    [SupportedOSPlatform("windows")]
    public static bool IsOutputClosed()
    {
        Span<nint> status = stackalloc nint[2];
        Span<int> pipe = stackalloc int[10];
        int bytes = pipe.Length * sizeof(int);
        return NtQueryInformationFile(GetStdHandle(Output), status, pipe, bytes, PipeInformation) == 0
            && pipe[8] == PipeClosing;
    }

    // A handle without a mode is a file or a pipe, which gets no codes anyway.
    private static bool HasEscapeCodes(int stream) =>
        !GetConsoleMode(GetStdHandle(stream), out uint mode) || (mode & EscapeCodes) == EscapeCodes;

    private static StreamWriter Utf8Writer(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    private static partial uint GetConsoleCP();

    [LibraryImport("kernel32")]
    private static partial uint GetConsoleOutputCP();

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetConsoleCP(uint codePage);

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetConsoleOutputCP(uint codePage);

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetConsoleMode(nint handle, out uint mode);

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetConsoleMode(nint handle, uint mode);

    [LibraryImport("ntdll")]
    private static partial int NtQueryInformationFile(
        nint handle, Span<nint> status, Span<int> information, int bytes, int kind);
}
