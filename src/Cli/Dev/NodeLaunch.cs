using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Cli.Dev;

/// <summary>One start of a node's process, and its log output since then.</summary>
internal sealed partial class NodeLaunch
{
    private const string ReadyLine = "Kafka Server started";
    private const int TailLength = 16 * 1024;

    private long _position;
    private string _tail = "";

    public NodeLaunch(NodeFiles node, NodeProgram program, INodeProcesses processes)
    {
        Node = node;
        _position = File.Exists(node.Log) ? new FileInfo(node.Log).Length : 0;
        Pid = processes.Start(node, [.. program.Server, node.Config]);
        node.WritePid(Pid);
    }

    public NodeFiles Node { get; }

    public int Pid { get; }

    /// <summary>True once the quorum has a leader and the broker is unfenced.</summary>
    public bool IsReady { get; private set; }

    /// <summary>The warnings about the config and the store. Those about other nodes are usual while all start.
    /// </summary>
    public List<string> Warnings { get; } = [];

    public IEnumerable<string> LastLines(int count) =>
        _tail.TrimEnd().Split('\n').TakeLast(count).Select(line => line.TrimEnd());

    /// <summary>Reads the new log output.</summary>
    public void Follow()
    {
        using FileStream log = Node.OpenLog();
        log.Position = _position;
        using StreamReader reader = new(log, Encoding.UTF8, detectEncodingFromByteOrderMarks: false);
        string text = _tail + reader.ReadToEnd();
        IsReady |= text.Contains(ReadyLine, StringComparison.Ordinal);
        Warnings.AddRange([.. Warning().Matches(text).Select(match => match.Groups[1].Value).Except(Warnings)]);
        (_position, _tail) = (log.Position, text[Math.Max(0, text.Length - TailLength)..]);
    }

    [GeneratedRegex(@"\] WARN (.*) \(kraftsharp\.(?:server|store)\)\r?\n")]
    private static partial Regex Warning();
}
