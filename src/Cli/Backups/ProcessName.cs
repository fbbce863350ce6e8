using System.Diagnostics;
using System.Globalization;

namespace KRaftSharp.Cli.Backups;

/// <summary>A name of a process from which another process of the same machine and container can see its end.
/// </summary>
internal static class ProcessName
{
    public static string Own() => $"{Place()} {Environment.ProcessId}";

    public static bool HasEnded(string name)
    {
        int space = name.LastIndexOf(' ');
        if (space < 0 || name[..space] != Place()
            || !int.TryParse(name.AsSpan(space + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int id))
        {
            return false;
        }

        try
        {
            using Process process = Process.GetProcessById(id);
            return false;
        }
        catch (ArgumentException)
        {
            return true;
        }
    }

    // Containers can share a host name, and each numbers its processes from 1.
    private static string Place() =>
        $"{Environment.MachineName} {(OperatingSystem.IsLinux() ? new FileInfo("/proc/self/ns/pid").LinkTarget : "")}";
}
