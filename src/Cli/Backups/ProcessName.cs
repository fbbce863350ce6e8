using System.Diagnostics;
using System.Globalization;

namespace KRaftSharp.Cli.Backups;

/// <summary>Names the process that runs a backup command, by host, PID namespace and process id. From that name, a
/// later command can tell that the process has ended, as after a kill.</summary>
/// <remarks>It can tell only on the same host and in the same container. For any other name, <c>HasEnded</c> is
/// false.</remarks>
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
