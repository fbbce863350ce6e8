using System.Text.RegularExpressions;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records;

/// <summary>Collects the input lines whose records fail, such as those that a validated topic refuses.</summary>
/// <remarks>The broker names a record by its place in a batch, which tells the user nothing. The other lines are
/// written, so the user needs the number of each failed one. Read the results after the last delivery.</remarks>
internal sealed partial class FailedLines(DeliveryCounter delivery, InputRecords records)
{
    private readonly List<long> _lines = [];
    private long _firstLine = long.MaxValue;
    private string? _otherError;

    /// <summary>The error of the first line that the broker has named as invalid, or null.</summary>
    public KafkaException? Refusal { get; private set; }

    /// <summary>Returns the delivery callback for the record that was read last.</summary>
    public Action<RecordMetadata, KafkaException?> NewCallback()
    {
        long line = records.Line;
        return (where, error) =>
        {
            if (error is not null && line > 0)
            {
                Add(line, error);
            }

            delivery.Count(where, error);
        };
    }

    /// <summary>Lists the failed lines if others were written, and an error that <see cref="Refusal"/> would hide.
    /// </summary>
    public void Tell(Action<string> warn)
    {
        if (Refusal is not null && _otherError is not null)
        {
            warn(_otherError);
        }

        if (_lines.Count == 0 || delivery.Acknowledged == 0)
        {
            return;
        }

        // Adjacent lines have the same distance to their place in the sorted list.
        IEnumerable<string> ranges = _lines.Order().Index().GroupBy(one => one.Item - one.Index, one => one.Item)
            .Select(range => range.Count() == 1 ? $"{range.First()}" : $"{range.First()}-{range.Last()}");
        warn($"{(_lines.Count == 1 ? "line" : "lines")} {string.Join(", ", ranges)} failed. "
            + "A second run of the whole input repeats the records that were written");
    }

    [GeneratedRegex("^Record [0-9]+ of the batch: ")]
    private static partial Regex PlaceInBatch();

    private void Add(long line, KafkaException error)
    {
        _lines.Add(line);
        if (error.Code != ErrorCode.InvalidRecord)
        {
            _otherError ??= $"line {line}: {error.Message}";
        }
        else if (line < _firstLine && PlaceInBatch().Match(error.Message) is { Success: true } place)
        {
            (_firstLine, Refusal) = (line, new(error.Code, $"line {line}: {error.Message[place.Length..]}"));
        }
    }
}
