using System.Text;
using System.Text.Json;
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

    /// <summary>
    /// The node's warnings about its config and its object store. Other warnings are left out, because those about
    /// unreachable nodes are normal while the whole cluster starts.
    /// </summary>
    public List<string> Warnings { get; } = [];

    public IEnumerable<string> LastLines(int count) =>
        _tail.TrimEnd().Split('\n').TakeLast(count).Select(line => AsText(line.TrimEnd()));

    /// <summary>Reads the new log output.</summary>
    public void Follow()
    {
        using FileStream log = Node.OpenLog();
        log.Position = _position;
        using StreamReader reader = new(log, Encoding.UTF8, detectEncodingFromByteOrderMarks: false);
        string text = _tail + reader.ReadToEnd();
        IsReady |= text.Contains(ReadyLine, StringComparison.Ordinal);
        Warnings.AddRange([.. WarningsIn(text).Except(Warnings)]);
        (_position, _tail) = (log.Position, text[Math.Max(0, text.Length - TailLength)..]);
    }

    /// <summary>Finds the warnings in the complete lines of a node's log output, which can be text or JSON.</summary>
    internal static IEnumerable<string> WarningsIn(string text) =>
        from line in text.Split('\n').SkipLast(1)
        let match = Warning().Match(AsText(line.TrimEnd()))
        where match.Success
        select match.Groups[1].Value;

    private static string AsText(string line)
    {
        if (line is not ['{', .., '}'])
        {
            return line;
        }

        try
        {
            JsonElement json = JsonElement.Parse(line);
            (string time, string level, string logger, string stack) = json.TryGetProperty("ecs.version", out _)
                ? ("@timestamp", "log.level", "log.logger", "error.stack_trace")
                : ("time", "level", "logger", "exception");
            string cause = json.TryGetProperty(stack, out JsonElement error)
                ? $": {$"{error}".Split('\n')[0].TrimEnd()}"
                : "";
            return $"[{json.GetProperty(time)}] {json.GetProperty(level)} {json.GetProperty("message")}{cause} "
                + $"({json.GetProperty(logger)})";
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException)
        {
            return line;
        }
    }

    [GeneratedRegex(@"\] WARN (.*) \(kraftsharp\.(?:server|store)\)$")]
    private static partial Regex Warning();
}
