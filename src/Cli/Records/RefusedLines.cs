using System.Text.RegularExpressions;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records;

/// <summary>Collects the input lines whose records the broker refuses as invalid, as a validated topic does.</summary>
/// <remarks>The broker names a record by its place in a batch, which tells the user nothing. The other lines are
/// written, so the user needs the number of each refused one. Read the results after the last delivery.</remarks>
internal sealed partial class RefusedLines(DeliveryCounter delivery, InputRecords records)
{
    private readonly List<long> _lines = [];
    private long _firstLine = long.MaxValue;

    /// <summary>The error of the first line that the broker has named, or null.</summary>
    public KafkaException? FirstError { get; private set; }

    /// <summary>Returns the delivery callback for the record that was read last.</summary>
    public Action<RecordMetadata, KafkaException?> NewCallback()
    {
        long line = records.Line;
        return (where, error) =>
        {
            if (error is { Code: ErrorCode.InvalidRecord } && line > 0)
            {
                Add(line, error.Message);
            }

            delivery.Count(where, error);
        };
    }

    /// <summary>Lists the refused lines, if others were written.</summary>
    public void Tell(Action<string> warn)
    {
        if (_lines.Count == 0 || delivery.Acknowledged == 0)
        {
            return;
        }

        // Adjacent lines have the same distance to their place in the sorted list.
        IEnumerable<string> ranges = _lines.Order().Index().GroupBy(one => one.Item - one.Index, one => one.Item)
            .Select(range => range.Count() == 1 ? $"{range.First()}" : $"{range.First()}-{range.Last()}");
        warn($"the topic refused {(_lines.Count == 1 ? "line" : "lines")} {string.Join(", ", ranges)}. "
            + "A second run of the whole input repeats the records that were written");
    }

    [GeneratedRegex("^Record [0-9]+ of the batch: ")]
    private static partial Regex PlaceInBatch();

    private void Add(long line, string message)
    {
        _lines.Add(line);
        if (line < _firstLine && PlaceInBatch().Match(message) is { Success: true } place)
        {
            (_firstLine, FirstError) = (line, new(ErrorCode.InvalidRecord, $"line {line}: {message[place.Length..]}"));
        }
    }
}
