using System.Collections.Concurrent;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Cli.Server;

/// <summary>The files of a config that a running node reads again and again. A pipe, as in <c>--config &lt;(...)</c>,
/// would be empty or block at the second read, so its first content is kept.</summary>
internal sealed class RereadableSources : IConfigSources
{
    private readonly ConcurrentDictionary<string, byte[]> _pipes = new(StringComparer.Ordinal);

    public string? Variable(string name) => ProcessSources.Instance.Variable(name);

    public bool IsFile(string path) => _pipes.ContainsKey(path) || ProcessSources.Instance.IsFile(path);

    public string? RealPath(string path) => ProcessSources.Instance.RealPath(path);

    public string ReadText(string path)
    {
        using StreamReader reader = new(new MemoryStream(ReadBytes(path)));
        return reader.ReadToEnd();
    }

    public byte[] ReadBytes(string path)
    {
        if (_pipes.TryGetValue(path, out byte[]? kept))
        {
            return kept;
        }

        // Windows would refuse an editor's save while the file is open with less sharing.
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using MemoryStream bytes = new();
        file.CopyTo(bytes);
        return file.CanSeek ? bytes.ToArray() : _pipes[path] = bytes.ToArray();
    }
}
