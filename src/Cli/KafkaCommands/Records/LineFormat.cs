using System.Text;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Patterns;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Parses the lines of the console producer: optional headers, an optional key, and the value.</summary>
internal sealed class LineFormat
{
    private readonly byte[]? _headersEnd;
    private readonly byte[]? _keyEnd;
    private readonly byte[]? _nullMarker;
    private readonly JavaPattern? _headerSeparator;
    private readonly string _headerKeyEnd;
    private readonly bool _ignoresErrors;

    public LineFormat(Dictionary<string, string> properties)
    {
        properties.TryAdd("key.separator", "\t");
        properties.TryAdd("headers.delimiter", "\t");
        properties.TryAdd("headers.separator", ",");
        properties.TryAdd("headers.key.separator", ":");
        CheckDistinct("null.marker", "headers.delimiter", "headers.separator", "headers.key.separator");
        CheckDistinct("null.marker", "key.separator");
        _headersEnd = properties.IsTrue("parse.headers") ? Bytes("headers.delimiter") : null;
        _keyEnd = properties.IsTrue("parse.key") ? Bytes("key.separator") : null;
        _nullMarker = Bytes("null.marker");
        _headerSeparator = _headersEnd is null ? null : KafkaText.Pattern(properties["headers.separator"]);
        _headerKeyEnd = properties["headers.key.separator"];
        _ignoresErrors = properties.IsTrue("ignore.error");

        byte[]? Bytes(string key) => properties.TryGetValue(key, out var text) ? Encoding.UTF8.GetBytes(text) : null;

        void CheckDistinct(params string[] keys)
        {
            if (keys.GroupBy(key => properties.GetValueOrDefault(key)).FirstOrDefault(x => x.Count() > 1) is { } same)
            {
                throw new CommandException($"{same.Joined(" and ")} may not be equal");
            }
        }
    }

    public ProducerRecord Parse(string topic, ReadOnlyMemory<byte> line, long number)
    {
        ReadOnlyMemory<byte> rest = line;
        return new ProducerRecord
        {
            Topic = topic,
            Headers = Cut(_headersEnd, "headers delimiter") is { } headers ? ParseHeaders(headers, number) : null,
            Key = Cut(_keyEnd, "key separator"),
            Value = UnlessMarker(rest),
        };

        ReadOnlyMemory<byte>? Cut(byte[]? end, string name)
        {
            if (end is null || rest.Span.IndexOf(end) is not (>= 0 and int at))
            {
                return end is null || _ignoresErrors ? default(ReadOnlyMemory<byte>?) : throw new CommandException(
                    $"No {name} found on line number {number}: '{Encoding.UTF8.GetString(line.Span)}'");
            }

            ReadOnlyMemory<byte> part = rest[..at];
            rest = rest[(at + end.Length)..];
            return UnlessMarker(part);
        }
    }

    private ReadOnlyMemory<byte>? UnlessMarker(ReadOnlyMemory<byte> part) =>
        _nullMarker is not null && part.Span.SequenceEqual(_nullMarker) ? default(ReadOnlyMemory<byte>?) : part;

    private RecordHeader[] ParseHeaders(ReadOnlyMemory<byte> headers, long number) => Array.ConvertAll(
        _headerSeparator!.Split(Encoding.UTF8.GetString(headers.Span)),
        pair => pair.Split(_headerKeyEnd, 2) switch
        {
            [var key, _] when UnlessMarker(Encoding.UTF8.GetBytes(key)) is null => throw new CommandException(
                $"Header keys should not be equal to the null marker '{key}' as they can't be null"),
            [var key, var value] => new RecordHeader(key, UnlessMarker(Encoding.UTF8.GetBytes(value))),
            _ when _ignoresErrors => new RecordHeader(pair, null),
            _ => throw new CommandException($"No header key separator found in pair '{pair}' on line number {number}"),
        });
}
