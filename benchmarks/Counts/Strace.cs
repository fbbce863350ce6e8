namespace KRaftSharp.Benchmarks.Counts;

/// <summary>Counts the system calls of a node, by their names.</summary>
/// <param name="output">The file for the trace.</param>
internal sealed class Strace(string output) : ICounter
{
    private int _linesRead;

    // With -D, the process that is started becomes the node, and strace ends with it.
    public string[] Command => ["strace", "-D", "-f", "-qq", "-e", "raw=all", "-o", output];

    /// <summary>Returns one count for each call in a trace.</summary>
    /// <remarks>A call is "THREAD NAME(ARGUMENTS". If another thread interrupts the line, a later one says "resumed".
    /// </remarks>
    public static List<Count> Parse(IEnumerable<string> lines) =>
    [
        .. from line in lines
           let call = line.Split('(')
           let words = call[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)
           where call.Length > 1 && words.Length == 2
           select new Count(Count.SystemCalls, words[1], 1),
    ];

    public async Task<List<Count>> ReadAsync(NodeThreads node)
    {
        string[] lines = (await File.ReadAllLinesAsync(output))[_linesRead..];
        _linesRead += lines.Length;
        return Parse(lines);
    }
}
