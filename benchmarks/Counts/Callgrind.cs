using System.Diagnostics;
using System.Globalization;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>Counts the instructions of a node in user space, by function, with valgrind's tool callgrind.</summary>
/// <param name="output">The beginning of the names of the profiles, which callgrind numbers.</param>
internal sealed class Callgrind(string output) : ICounter
{
    private int _dumps;

    // The node starts sooner if the counting begins only with the first reading.
    public string[] Command =>
    [
        "valgrind", "--tool=callgrind", "--quiet", "--instr-atstart=no", "--fair-sched=yes", "--compress-strings=no",
        $"--callgrind-out-file={output}", $"--vgdb-prefix={output}-pipe",
    ];

    public string LastProfile => $"{output}.{_dumps}";

    /// <summary>Returns the instructions of each function in a profile, without those of its callees.</summary>
    public static List<Count> Parse(IEnumerable<string> lines)
    {
        Dictionary<string, long> functions = [];
        (string function, bool isCall) = ("", false);
        foreach (string line in lines)
        {
            if (line.StartsWith("fn=", StringComparison.Ordinal))
            {
                function = line["fn=".Length..].Split('\'', '@')[0]; // after the name come a depth or a version
            }
            else if (!isCall && line.Split(' ') is [[>= '0' and <= '9' or '+' or '-' or '*', ..], var cost])
            {
                functions[function] =
                    functions.GetValueOrDefault(function) + long.Parse(cost, CultureInfo.InvariantCulture);
            }

            // The line after this one has the cost of the callee, which the callee's own lines have too.
            isCall = line.StartsWith("calls=", StringComparison.Ordinal);
        }

        return [.. functions.Select(one => new Count(Count.Instructions, one.Key, one.Value))];
    }

    public async Task<List<Count>> ReadAsync(NodeThreads node)
    {
        if (_dumps == 0)
        {
            await TellAsync(node.Pid, "instrumentation", "on");
        }

        await TellAsync(node.Pid, "dump");
        _dumps++;
        return Parse(File.ReadLines(LastProfile));
    }

    private async Task TellAsync(int pid, params string[] command)
    {
        ProcessStartInfo start = new("vgdb", [$"--vgdb-prefix={output}-pipe", $"--pid={pid}", .. command])
        {
            RedirectStandardError = true,
        };
        using Process vgdb = Process.Start(start)!;
        string errors = await vgdb.StandardError.ReadToEndAsync().WaitAsync(ICounter.Patience);
        await vgdb.WaitForExitAsync();
        if (vgdb.ExitCode != 0)
        {
            throw new IOException($"vgdb {command[0]} exited with {vgdb.ExitCode}: {errors}");
        }
    }
}
