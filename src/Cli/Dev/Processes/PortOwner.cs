using System.Globalization;

namespace KRaftSharp.Cli.Dev;

/// <summary>Names the program that listens on a port or connects from it.</summary>
internal static class PortOwner
{
    /// <summary>Returns null if no program has the port, or if the system does not tell.</summary>
    public static string? Find(int port)
    {
        if (OperatingSystem.IsLinux())
        {
            return FindInProc(port);
        }

        return OperatingSystem.IsWindows()
            ? null
            : ParseLsof(Programs.Run("lsof", "-nP", $"-iTCP:{port}").Output, port);
    }

    /// <summary>Reads lines such as <c>node 71 me 20u IPv4 0x1 0t0 TCP *:9092 (LISTEN)</c>.</summary>
    internal static string? ParseLsof(string output, int port) => Rows(output)
        .Where(row => row.Length > 8 && row[8].Split("->")[0].EndsWith($":{port}", StringComparison.Ordinal))
        .Select(row => $"{row[0]} (pid {row[1]})").FirstOrDefault();

    private static string? FindInProc(int port)
    {
        // A closed connection that still blocks its port has the inode 0.
        string local = string.Create(CultureInfo.InvariantCulture, $":{port:X4}");
        string? inode = Rows(ProcFiles.Read("/proc/net/tcp") + ProcFiles.Read("/proc/net/tcp6"))
            .Where(row => row.Length > 9 && row[1].EndsWith(local, StringComparison.Ordinal) && row[9] != "0")
            .Select(row => row[9]).FirstOrDefault();
        if (inode is null)
        {
            return null;
        }

        string? process = Directory.EnumerateDirectories("/proc")
            .Where(folder => NodeFiles.ParseNumber(Path.GetFileName(folder)) is not null)
            .FirstOrDefault(folder => ProcFiles.HasOpen(folder, $"socket:[{inode}]"));
        return process is not null
            ? $"{ProcFiles.Read(Path.Combine(process, "comm")).TrimEnd()} (pid {Path.GetFileName(process)})"
            : "a process of another user";
    }

    private static IEnumerable<string[]> Rows(string table) =>
        table.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
