using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Cli.Dev;

/// <summary>Starts a process with a hidden console of its own, and with its output in a file.</summary>
/// <remarks>A child of .NET's Process inherits the pipes of this process, so their reader would wait until it ends.
/// </remarks>
internal static unsafe partial class WindowsSpawn
{
    // CREATE_NO_WINDOW, EXTENDED_STARTUPINFO_PRESENT and CREATE_NEW_PROCESS_GROUP
    private const uint Detached = 0x0800_0000 | 0x0008_0000 | 0x0200;
    private const uint BreakAwayFromJob = 0x0100_0000;
    private const uint UseStandardHandles = 0x100;
    private const nuint HandleListAttribute = 0x2_0002;
    private const int AttributeWords = 64;
    private const FileShare Sharing = FileShare.ReadWrite | FileShare.Delete | FileShare.Inheritable;

    /// <param name="command">Words without quotes and without a final backslash.</param>
    /// <exception cref="IOException">The program did not start.</exception>
    public static int Start(string[] command, string outputFile)
    {
        using SafeFileHandle input = File.OpenHandle("NUL", FileMode.Open, FileAccess.Read, Sharing);
        using FileStream output = new(outputFile, FileMode.Append, FileAccess.Write, Sharing);

        // Asking a stream for its handle moves the system's file position to that of the stream.
        nint* inherited = stackalloc nint[] { input.DangerousGetHandle(), output.SafeFileHandle.DangerousGetHandle() };
        long* attributes = stackalloc long[AttributeWords];
        nuint size = AttributeWords * sizeof(long);
        Check(InitializeProcThreadAttributeList(attributes, 1, 0, &size));
        try
        {
            Check(UpdateProcThreadAttribute(
                attributes, 0, HandleListAttribute, inherited, (nuint)(2 * sizeof(nint)), 0, 0));
            StartupInfo startup = new()
            {
                Size = sizeof(StartupInfo),
                Flags = UseStandardHandles,
                Input = inherited[0],
                Output = inherited[1],
                Error = inherited[1],
                Attributes = attributes,
            };
            ProcessInformation started = default;
            fixed (char* line = (string.Join(' ', command.Select(word => $"\"{word}\"")) + '\0').ToCharArray())
            {
                // Some terminals put their processes into a Windows job object, and end them all when they close. So
                // try to start the node outside that job. If the job forbids that, start the node inside it.
                Check(CreateProcessW(0, line, 0, 0, true, Detached | BreakAwayFromJob, 0, 0, &startup, &started)
                    || CreateProcessW(0, line, 0, 0, true, Detached, 0, 0, &startup, &started));
            }

            // The handle of the process stays open, so that its id is not reused while this command runs.
            _ = CloseHandle(started.Thread);
            return started.ProcessId;
        }
        finally
        {
            DeleteProcThreadAttributeList(attributes);
        }

        void Check(bool isOk)
        {
            if (!isOk)
            {
                throw new IOException($"cannot start {command[0]}: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
    }

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool InitializeProcThreadAttributeList(long* list, int count, uint flags, nuint* size);

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool UpdateProcThreadAttribute(
        long* list, uint flags, nuint attribute, nint* value, nuint size, nint previous, nint returnedSize);

    [LibraryImport("kernel32")]
    private static partial void DeleteProcThreadAttributeList(long* list);

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool CreateProcessW(
        nint application, char* commandLine, nint processSecurity, nint threadSecurity,
        [MarshalAs(UnmanagedType.Bool)] bool inheritsHandles, uint flags, nint environment, nint directory,
        StartupInfo* startup, ProcessInformation* started);

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool CloseHandle(nint handle);

    /// <summary>STARTUPINFOEXW.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct StartupInfo
    {
        public int Size;
        public nint Reserved, Desktop, Title;
        public int X, Y, Width, Height, Columns, Rows, Colors;
        public uint Flags;
        public short Window, RuntimeDataSize;
        public nint RuntimeData, Input, Output, Error;
        public long* Attributes;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct ProcessInformation
    {
        public nint Process, Thread;
        public int ProcessId, ThreadId;
    }
}
