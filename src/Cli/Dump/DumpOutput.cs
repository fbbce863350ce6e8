using System.Text.Json;
using KRaftSharp.Cli.Output;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Cli.Dump;

/// <summary>Writes one JSON object per line.</summary>
internal sealed class DumpOutput(ToolConfiguration target) : IDisposable
{
    private const int FlushBytes = 64 * 1024;

    private readonly PooledBytes _buffer = new(2 * FlushBytes);
    private readonly Utf8JsonWriter _json = new(Stream.Null, JsonText.OneLine);

    /// <summary>True to print the passwords and the SCRAM keys in metadata records.</summary>
    public bool ShowsSecrets { get; init; }

    public Utf8JsonWriter Begin()
    {
        _json.Reset(_buffer);
        _json.WriteStartObject();
        return _json;
    }

    public void End()
    {
        _json.WriteEndObject();
        _json.Flush();
        _buffer.WriteByte((byte)'\n');
        if (_buffer.Length >= FlushBytes)
        {
            Flush();
        }
    }

    public void WriteLine(params ReadOnlySpan<(string Name, long Value)> fields)
    {
        Begin();
        foreach ((string name, long value) in fields)
        {
            _json.WriteNumber(name, value);
        }

        End();
    }

    /// <summary>Writes an error line with its position in the file.</summary>
    /// <returns>False, for the caller to return.</returns>
    public bool WriteError(string message, long position)
    {
        Utf8JsonWriter json = Begin();
        json.WriteString("error", message);
        json.WriteNumber("position", position);
        End();
        return false;
    }

    public void Dispose()
    {
        Flush();
        _json.Dispose();
        _buffer.Dispose();
    }

    private void Flush()
    {
        target.Write(_buffer.WrittenSpan);
        _buffer.Clear();
    }
}
