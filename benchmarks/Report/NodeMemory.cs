using System.Globalization;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The memory of a process, from Linux's /proc.</summary>
/// <param name="PrivateMb">The resident memory that no file on a disk backs. .NET keeps compiled code in shared
/// memory, which no other process maps.</param>
internal readonly record struct NodeMemory(double ResidentMb, double PrivateMb)
{
    public static NodeMemory Of(int pid)
    {
        Dictionary<string, double> sizes = File.ReadLines($"/proc/{pid}/status")
            .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is [_, _, "kB"])
            .ToDictionary(words => words[0], words => long.Parse(words[1], CultureInfo.InvariantCulture) * 1024 / 1e6);
        return new NodeMemory(sizes["VmRSS:"], sizes["RssAnon:"] + sizes["RssShmem:"]);
    }
}
