using System.Globalization;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The CPU time that each thread of some JVMs or .NET runtimes has used, from Linux's /proc.</summary>
internal sealed class CompilerTime(int[] pids)
{
    private readonly Dictionary<string, (bool IsCompiler, long Ticks)> _before = Read(pids);

    /// <summary>Returns the JIT compilers' share of the CPU time since this object was created.</summary>
    public double Share()
    {
        var used = Read(pids).Select(thread =>
                (thread.Value.IsCompiler, Ticks: thread.Value.Ticks - _before.GetValueOrDefault(thread.Key).Ticks))
            .ToList();
        double compilers = used.Where(thread => thread.IsCompiler).Sum(thread => thread.Ticks);
        return compilers / Math.Max(1, used.Sum(thread => thread.Ticks));
    }

    private static Dictionary<string, (bool IsCompiler, long Ticks)> Read(int[] pids)
    {
        const int UserTimeField = 11;
        Dictionary<string, (bool, long)> threads = [];
        foreach (string folder in pids.SelectMany(pid => Directory.GetDirectories($"/proc/{pid}/task")))
        {
            try
            {
                string line = File.ReadAllText(Path.Combine(folder, "stat"));
                string[] fields = line[(line.LastIndexOf(')') + 2)..].Split(' ');
                bool isCompiler = line.Contains("CompilerThre", StringComparison.Ordinal)
                    || line.Contains(".NET Tiered", StringComparison.Ordinal);
                threads[folder] = (isCompiler, fields.Skip(UserTimeField).Take(2)
                    .Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)));
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return threads;
    }
}
