namespace KRaftSharp.Server.Hosting;

/// <summary>The newest lines of a server log, up to a number of characters. Thread-safe.</summary>
internal sealed class RecentLines(int maxChars)
{
    private readonly Queue<string> _lines = new();
    private long _chars;

    /// <summary>Drops the oldest lines that no longer fit, but never the new line.</summary>
    public void Add(string line)
    {
        lock (_lines)
        {
            _lines.Enqueue(line);
            _chars += line.Length + 1;
            while (_chars > maxChars && _lines.Count > 1)
            {
                _chars -= _lines.Dequeue().Length + 1;
            }
        }
    }

    public string ToText()
    {
        lock (_lines)
        {
            return string.Join('\n', _lines.Append(""));
        }
    }
}
