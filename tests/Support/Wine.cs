using System.Runtime.InteropServices;

namespace KRaftSharp.Tests;

/// <summary>Detects Wine, under which <c>check.sh platforms</c> runs the tests, and works around its faults.</summary>
internal static partial class Wine
{
    private const nint CurrentThread = -2;
    private const nint EndOfList = -1;

    public static bool IsRunning { get; } = OperatingSystem.IsWindows()
        && NativeLibrary.TryGetExport(NativeLibrary.Load("ntdll.dll"), "wine_get_version", out _);

    /// <summary>Keeps a thread alive after an exception has crossed native frames, as in a call by reflection.
    /// </summary>
    /// <remarks>Wine 8 then links a record on the stack into the thread's list of handlers. .NET resumes after the
    /// catch without unlinking it, and Wine later ends the thread with a stack overflow. 64-bit Windows does not use
    /// that list, so each exception can empty it.</remarks>
    public static void RepairExceptions()
    {
        if (IsRunning)
        {
            AppDomain.CurrentDomain.FirstChanceException += static (_, _) => EmptyHandlerList();
        }
    }

    // The second field of THREAD_BASIC_INFORMATION is the address of the thread's block, which starts with the list.
    private static void EmptyHandlerList()
    {
        Span<nint> fields = stackalloc nint[6];
        if (QueryThread(CurrentThread, kind: 0, fields, fields.Length * nint.Size, out _) == 0)
        {
            Marshal.WriteIntPtr(fields[1], EndOfList);
        }
    }

    [LibraryImport("ntdll.dll", EntryPoint = "NtQueryInformationThread")]
    private static partial int QueryThread(nint thread, int kind, Span<nint> fields, int bytes, out int written);
}
