using System.Text.RegularExpressions;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records.Produce.Sending;

/// <summary>Prints the input lines whose records fail, such as those that a validated topic refuses.</summary>
/// <remarks>A terminal or a pipe may never end, so a failure is printed while the command runs. The first few of each
/// kind get a message each, so that one run shows all mistakes of a file. Repeats are counted, and the count is printed
/// at most every five seconds. The producer's thread only notes a failure, because the output can block.</remarks>
internal sealed partial class FailedLines(
    ToolContext context, DeliveryCounter delivery, ProducerOptions options, CancellationToken cancellation)
{
    private const int MaxOfAKind = 3;
    private const int MaxKinds = 50;
    private const int TicksPerCount = 50;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly List<long> _lines = [];
    private readonly Dictionary<string, int> _kinds = [];
    private readonly List<(long Line, ErrorCode Code, string Text)> _due = [];
    private readonly HashSet<ErrorCode> _printed = [];
    private (long Count, ErrorCode Code, string? Last) _repeats;
    private int _ticksToCount;
    private string? _hint;

    /// <summary>True if the broker has refused a record. Read it after the last delivery.</summary>
    public bool HasRefusal { get; private set; }

    /// <summary>The first failure that is no refusal, such as a timeout. Read it after the last delivery.</summary>
    public KafkaException? OtherError { get; private set; }

    /// <summary>True if a line has failed with this error's code, and its message has been printed.</summary>
    public bool HasPrinted(KafkaException error) => _printed.Contains(error.Code);

    /// <summary>Returns the delivery callback for the record of a line.</summary>
    public Action<RecordMetadata, KafkaException?> NewCallback(long line, bool isEmpty) => (where, error) =>
    {
        if (error is not null)
        {
            Add(line, isEmpty, error);
        }

        delivery.Count(where, error);
    };

    /// <summary>Runs the sending, and prints its failures meanwhile.</summary>
    public async Task DuringAsync(Func<Task> send)
    {
        using PeriodicTimer ticks = new(Tick);
        Task printing = PrintEachTickAsync();
        try
        {
            await send();
        }
        finally
        {
            ticks.Dispose();
            await printing;
        }

        async Task PrintEachTickAsync()
        {
            while (await ticks.WaitForNextTickAsync(CancellationToken.None))
            {
                await PrintAsync(withRepeats: (_ticksToCount = Math.Max(_ticksToCount - 1, 0)) == 0);
            }

            await PrintAsync(withRepeats: true);
        }
    }

    /// <summary>Lists all failed lines if others were written, so that the user can send just those again.</summary>
    public void List()
    {
        if (_lines.Count == 0 || delivery.Acknowledged == 0)
        {
            return;
        }

        // Adjacent lines have the same distance to their place in the sorted list.
        IEnumerable<string> ranges = _lines.Order().Index().GroupBy(one => one.Item - one.Index, one => one.Item)
            .Select(range => range.Count() == 1 ? $"{range.First()}" : $"{range.First()}-{range.Last()}");
        context.Warn($"{(_lines.Count == 1 ? "line" : "lines")} {string.Join(", ", ranges)} failed. "
            + "A second run of the whole input repeats the records that were written");
    }

    // The broker names a record by its place in a batch, which tells the user nothing.
    [GeneratedRegex("^Record [0-9]+ of the batch: ")]
    private static partial Regex PlaceInBatch();

    // Two causes are of one kind if they differ only in the numbers and the texts that they quote.
    [GeneratedRegex("\"[^\"]*\"?|[0-9]+")]
    private static partial Regex Quoted();

    private void Add(long line, bool isEmpty, KafkaException error)
    {
        bool isRefusal = DeliveryCounter.IsRefusal(error);
        string cause = PlaceInBatch().Replace(error.Message, "");
        lock (_gate)
        {
            _lines.AddRange(line > 0 ? [line] : []);
            OtherError ??= isRefusal ? null : error;

            // In a transaction, the valid records fail together with the refused one. After Ctrl+C, the open ones fail.
            if (cause.StartsWith(BatchResultHandler.Bystander, StringComparison.Ordinal)
                || (HasRefusal && options.TransactionalId is not null && error.Code != ErrorCode.InvalidRecord)
                || (!isRefusal && (line == 0 || cancellation.IsCancellationRequested)))
            {
                return;
            }

            HasRefusal |= isRefusal;
            string text = (line > 0 ? $"line {line}: " : "")
                + (isEmpty && error.Code == ErrorCode.InvalidRecord ? $"its value is empty, and {cause}" : cause);
            string kind = Quoted().Replace(cause, "");
            int told = _kinds.GetValueOrDefault(kind, _kinds.Count < MaxKinds ? 0 : MaxOfAKind);
            if (told < MaxOfAKind)
            {
                _kinds[kind] = told + 1;
                _due.Add((line, error.Code, text));
            }
            else
            {
                _repeats = (_repeats.Count + 1, error.Code, text);
            }
        }
    }

    private async Task PrintAsync(bool withRepeats)
    {
        List<(long Line, ErrorCode Code, string Text)> due;
        lock (_gate)
        {
            due = [.. _due.OrderBy(one => one.Line)];
            _due.Clear();
            if (withRepeats && _repeats is ( > 0 and long count, ErrorCode code, { } last))
            {
                due.Add((0, code, count == 1 ? last : $"{Amounts.Of(count, "more line")} failed, such as {last}"));
                (_repeats, _ticksToCount) = (default, TicksPerCount);
            }
        }

        foreach ((_, ErrorCode code, string text) in due)
        {
            if (_printed.Add(code))
            {
                await context.Outage.LookAsync(context, code);
            }

            string? hint = Hints.For(code, text, context.Servers);
            ProgressLine.Erase(context.Configuration);
            CommandErrors.PrintError(context, text, code, hint == _hint ? null : hint);
            _hint = hint ?? _hint;
        }
    }
}
