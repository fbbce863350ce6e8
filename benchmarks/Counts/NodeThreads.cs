using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>Reads the state and the counters of the threads of one process from Linux.</summary>
internal sealed class NodeThreads(int pid) : IDisposable
{
    private readonly Dictionary<string, SafeFileHandle> _files = [];
    private readonly Dictionary<string, long> _waits = [];
    private readonly byte[] _buffer = new byte[8192];

    public int Pid => pid;

    /// <summary>True if each thread waits for an event. A thread that waits for a core or a disk does not.</summary>
    public bool AreAsleep() => Read("stat").All(thread => thread.Text[thread.Text.LastIndexOf(')') + 2] == 'S');

    /// <summary>Returns how often each thread has waited and was woken since the last reading.</summary>
    public List<Count> ReadWakeUps()
    {
        List<Count> counts = [];
        foreach ((string path, string status) in Read("status"))
        {
            long waits = long.Parse(Field(status, "voluntary_ctxt_switches:"), CultureInfo.InvariantCulture);
            counts.Add(new Count(Count.WakeUps, Field(status, "Name:"), waits - _waits.GetValueOrDefault(path)));
            _waits[path] = waits;
        }

        return counts;
    }

    public void Dispose() => _files.Values.ToList().ForEach(file => file.Dispose());

    private static string Field(string status, string name) =>
        status.Split('\n').First(line => line.StartsWith(name, StringComparison.Ordinal))[name.Length..].Trim();

    // The files stay open, because they are read several times for each operation.
    private IEnumerable<(string Path, string Text)> Read(string name)
    {
        foreach (string path in Directory.GetDirectories($"/proc/{pid}/task").Select(thread => $"{thread}/{name}"))
        {
            int length;
            try
            {
                SafeFileHandle file = _files.GetValueOrDefault(path) ?? (_files[path] = File.OpenHandle(path));
                length = RandomAccess.Read(file, _buffer, fileOffset: 0);
            }
            catch (IOException)
            {
                continue; // The thread has ended.
            }

            yield return (path, Encoding.UTF8.GetString(_buffer, 0, length));
        }
    }
}
