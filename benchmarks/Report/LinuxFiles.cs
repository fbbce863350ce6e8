using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The file operations of Linux that .NET lacks.</summary>
internal static class LinuxFiles
{
    private const int DontNeed = 4;

    public static void Link(string existing, string path) =>
        Check(Link(Encoding.UTF8.GetBytes(existing + '\0'), Encoding.UTF8.GetBytes(path + '\0')));

    /// <summary>Removes files of one file system from the page cache, and leaves all others there.</summary>
    public static void Evict(string directory, string pattern = "*")
    {
        EnumerationOptions noLinks =
            new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach ((int index, string path) in Directory.GetFiles(directory, pattern, noLinks).Index())
        {
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite);
            int descriptor = (int)file.DangerousGetHandle();
            if (index == 0)
            {
                Check(SyncFileSystem(descriptor)); // Pages that are not written yet would stay.
            }

            if (Advise(descriptor, 0, 0, DontNeed) is not 0 and var error)
            {
                throw new Win32Exception(error);
            }
        }
    }

    private static void Check(int result)
    {
        if (result != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }
    }

    [DllImport("libc", EntryPoint = "link", SetLastError = true)]
    private static extern int Link(byte[] existing, byte[] path);

    [DllImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static extern int SyncFileSystem(int descriptor);

    [DllImport("libc", EntryPoint = "posix_fadvise")]
    private static extern int Advise(int descriptor, long offset, long length, int advice);
}
