using System.Text.Json;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Operations.Search.Decoding;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>Formats consumed records and buffers the output.</summary>
internal sealed class RecordPrinter : IAsyncDisposable
{
    public const string Json = "json";
    public const string NoTsv = "--output tsv is for tables; choose columns with --format, such as '%k\\t%s\\n'";
    private const int FlushBytes = 64 * 1024;

    private readonly ToolConfiguration _output;
    private readonly RecordFormat? _text;
    private readonly bool _isMessagePack;
    private readonly PooledBytes _line = new(2 * FlushBytes);
    private readonly PooledBytes _value = new();
    private readonly Utf8JsonWriter _json;

    /// <exception cref="ArgumentException">The format has an unknown specifier.</exception>
    public RecordPrinter(string format, ToolConfiguration output)
    {
        _output = output;
        _isMessagePack = format == StoredForm.MessagePack;
        _text = format is Json or StoredForm.MessagePack ? null : new RecordFormat(format, output.IsOutputTerminal);
        _json = new Utf8JsonWriter(_line, JsonText.OneLine);
    }

    /// <summary>Converts keys and values to JSON by their schemas, if set.</summary>
    public SchemaDecoder? Decoder { get; init; }

    public required PrintedKeys Keys { get; init; }

    /// <summary>If set, it receives the error of a record that does not match the format, which is then skipped.
    /// </summary>
    public Action<string>? OnSkipped { get; init; }

    /// <summary>
    /// True if the format prints the stored bytes of a value, as hex and msgpack do. The caller must then not pass a
    /// value that was decoded to JSON.
    /// </summary>
    public bool NeedsStoredValue => _isMessagePack || (_text is not null && _text.HasAny("x") && !_text.HasAny("sv"));

    /// <summary>The bytes that have been written to the output.</summary>
    public long WrittenBytes { get; private set; }

    /// <returns>False if the record was skipped.</returns>
    /// <exception cref="FormatException">The value does not match the format.</exception>
    public bool Print(in PrintedRecord record)
    {
        try
        {
            Write(Keys.Format(Decoder is null ? record : Decoder.Decode(record)));
            return true;
        }
        catch (FormatException error)
        {
            string message = $"{record.Partition} offset {record.Offset}: {error.Message}";
            if (OnSkipped is null)
            {
                throw new FormatException($"{message}; --skip-message-on-error continues after such a record", error);
            }

            Flush();
            OnSkipped(message);
            return false;
        }
    }

    private void Write(in PrintedRecord record)
    {
        if (_text is not null)
        {
            _text.Write(_line, record);
        }
        else if (_isMessagePack)
        {
            PrintMessagePack(record);
        }
        else
        {
            JsonRecordFormat.Write(_json, _line, record);
        }

        if (_line.Length >= FlushBytes)
        {
            Flush();
        }
    }

    public void Flush()
    {
        _output.Write(_line.WrittenSpan);
        WrittenBytes += _line.Length;
        _line.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        _json.Reset(Stream.Null); // discards a partly written value
        await _json.DisposeAsync();
        _line.Dispose();
        _value.Dispose();
    }

    private void PrintMessagePack(in PrintedRecord record)
    {
        _value.Clear();
        _json.Reset(_value);
        if (record.HasValue)
        {
            MessagePackJson.Write(_json, record.Value);
        }
        else
        {
            _json.WriteNullValue();
        }

        _json.Flush();
        _line.Write(_value.WrittenSpan);
        _line.WriteByte((byte)'\n');
    }
}
