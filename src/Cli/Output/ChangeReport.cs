using System.Text.Json;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Output;

/// <summary>The results of a command's changes, one per item, for text or JSON output.</summary>
internal sealed class ChangeReport
{
    private readonly List<(string? Sentence, (string Name, Cell Value)[] Fields, Outcome Outcome)> _items = [];
    private readonly List<Failure> _failures = [];

    /// <summary>The items of which a warning has said that they do not change.</summary>
    public IReadOnlySet<object> Unchanged { get; init; } = new HashSet<object>();

    /// <summary>The messages of the successful changes.</summary>
    public IEnumerable<string> Lines =>
        _items.Where(item => item.Outcome.IsOk).Select(item => item.Sentence).OfType<string>();

    /// <summary>The failed changes, for standard error.</summary>
    /// <param name="merges">True to report the items that have the same error together.</param>
    public IEnumerable<(string Message, ErrorCode Error, string? Hint)> Failures(bool merges) =>
        from failure in _failures
        group failure.Item by (merges ? failure with { Item = null } : failure) into items
        let same = items.Key
        let plural = items.Count() > 1 ? "s" : ""
        select (same.Kind is null ? same.Text : $"{same.Kind}{plural} {string.Join(", ", items)}: {same.Text}",
            same.Error, same.Hint);

    public void Done(string sentence, params (string Name, Cell Value)[] fields) =>
        _items.Add((sentence, fields, Outcome.Ok));

    /// <param name="result">The result of the change.</param>
    /// <param name="sentence">The message to print on success.</param>
    /// <param name="fields">The JSON fields. The first one identifies the item.</param>
    public void Add(Outcome result, string? sentence, params (string Name, Cell Value)[] fields)
    {
        _items.Add((sentence, fields, result));
        if (!result.IsOk)
        {
            _failures.Add(new(fields[0].Name, fields[0].Value.Text, result.Text, result.Error, Hint: null));
        }
    }

    /// <summary>Adds the result for an item that can be one of <see cref="Unchanged"/>.</summary>
    public void AddFor(object item, Outcome result, string sentence, params (string Name, Cell Value)[] fields)
    {
        bool changes = !Unchanged.Contains(item);
        Add(result, changes ? sentence : null, [.. fields, ("changed", changes && result.IsOk)]);
    }

    /// <summary>Adds a failure with a message that names its item, in place of the broker's.</summary>
    public void Fail(ErrorCode error, string message, string hint, params (string Name, Cell Value)[] fields)
    {
        _items.Add((null, fields, new Outcome(error, message)));
        _failures.Add(new(Kind: null, Item: null, message, error, hint));
    }

    public void WriteTo(Utf8JsonWriter json)
    {
        json.WriteStartArray();
        foreach ((_, (string Name, Cell Value)[] fields, Outcome result) in _items)
        {
            json.WriteStartObject();
            foreach ((string name, Cell value) in fields)
            {
                value.WriteTo(json, name);
            }

            json.WriteBoolean("ok", result.IsOk);
            if (!result.IsOk)
            {
                json.WriteString("error", ErrorCodes.KafkaName(result.Error));
                json.WriteString("message", result.Text);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <param name="Kind">The word for the item, or null if the text names the item itself.</param>
    private sealed record Failure(string? Kind, string? Item, string Text, ErrorCode Error, string? Hint);
}
