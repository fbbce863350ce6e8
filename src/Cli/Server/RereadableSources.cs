using System.Collections.Concurrent;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Cli.Server;

/// <summary>The files of a config that a running node reads again and again. Some can be read only once: a pipe, as in
/// <c>--config &lt;(...)</c>, and a secret that a launcher deletes after the start. These keep their last content.
/// </summary>
internal sealed class RereadableSources : IConfigSources
{
    private readonly ConcurrentDictionary<string, (byte[] Bytes, bool IsPipe)> _read = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _realPaths = new(StringComparer.Ordinal);

    /// <summary>Receives the path of a file that has been deleted. With null, such a file is an error.</summary>
    public Action<string>? OnDeleted { get; set; }

    public string? Variable(string name) => ProcessSources.Instance.Variable(name);

    public bool IsFile(string path) =>
        ProcessSources.Instance.IsFile(path) || (OnDeleted is not null && _read.ContainsKey(path));

    public string? RealPath(string path) => ProcessSources.Instance.RealPath(path) switch
    {
        { } real => _realPaths[path] = real,
        _ => OnDeleted is null ? null : _realPaths.GetValueOrDefault(path),
    };

    public string ReadText(string path)
    {
        using StreamReader reader = new(new MemoryStream(ReadBytes(path)));
        return reader.ReadToEnd();
    }

    public byte[] ReadBytes(string path)
    {
        bool wasRead = _read.TryGetValue(path, out (byte[] Bytes, bool IsPipe) last);
        if (last.IsPipe)
        {
            return last.Bytes;
        }

        try
        {
            // Windows would refuse an editor's save while the file is open with less sharing.
            using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using MemoryStream bytes = new();
            file.CopyTo(bytes);
            return (_read[path] = (bytes.ToArray(), IsPipe: !file.CanSeek)).Bytes;
        }
        catch (IOException error) when (
            error is FileNotFoundException or DirectoryNotFoundException && wasRead && OnDeleted is not null)
        {
            OnDeleted(path);
            return last.Bytes;
        }
    }
}
