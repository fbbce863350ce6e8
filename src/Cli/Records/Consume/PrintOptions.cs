using System.CommandLine;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>The options with which <c>consume</c> and <c>search</c> print records.</summary>
internal sealed class PrintOptions(string description)
{
    private static readonly string[] Names =
        [RecordFormat.Default, RecordPrinter.Json, "hex", StoredForm.MessagePack, .. SchemaFiles.Formats];

    public Option<string> Format { get; } = new("--format", "-f")
    {
        Description = description,
        DefaultValueFactory = _ => RecordFormat.Default,
    };

    public Option<string> KeyFormat { get; } = new Option<string>("--key-format")
    {
        Description = "The form of keys that are numbers or UUIDs. Without --format, prints key and value",
    }.AcceptOnlyFromAmong(PlainFormat.Names);

    public Option<bool> Skip { get; } = new("--skip-message-on-error")
    {
        Description = "Report a record that cannot be decoded, continue after it, and exit with 1",
    };

    /// <summary>Returns the name of the format in lower case, or the text with its specifiers.</summary>
    /// <exception cref="ArgumentException">The format is an unknown name.</exception>
    public string NameOf(ToolContext context)
    {
        string text = context.Value(Format)!;
        if (Array.Find(Names, name => name.Equals(text, StringComparison.OrdinalIgnoreCase)) is { } known)
        {
            return known;
        }

        // Reject an unknown word such as csv. Taken as a template, it would be printed in place of each record, and a
        // consumer group would commit records that the user has never seen.
        return context.Screen.IsJson || !text.Any(char.IsLetter) || text.AsSpan().ContainsAny("%\\\n\t")
            ? text
            : throw new ArgumentException(
                $"--format must be one of {string.Join(", ", Names)}, or a text such as '%k,%s\\n', not '{text}'");
    }

    /// <summary>
    /// Returns the format as the printer takes it. A format that names a kind of schema, such as avro, becomes the
    /// default format, which prints the value after it has been decoded.
    /// </summary>
    public string LayoutOf(ToolContext context) => NameOf(context) switch
    {
        _ when context.Screen.IsJson => RecordPrinter.Json,
        var name when HasLayout(context) => name,
        _ => context.IsGiven(KeyFormat) ? @"%k\t%s\n" : RecordFormat.Default,
    };

    /// <summary>True to print dates as text. Programs read them as numbers, from a pipe or from JSON.</summary>
    public bool ShowsDates(ToolContext context) =>
        context.Screen.IsForPerson && LayoutOf(context) != RecordPrinter.Json;

    /// <param name="showsTopic">True to begin each line with its topic, unless the user has chosen the layout.</param>
    public RecordPrinter PrinterFor(ToolContext context, SchemaDecoder? decoder = null, bool showsTopic = false)
    {
        string layout = LayoutOf(context);
        if (showsTopic && !context.Screen.IsJson && !HasLayout(context))
        {
            layout = context.IsGiven(KeyFormat) ? @"%t\t%k\t%s\n" : @"%t\t%s\n";
        }

        if (((string[])["%d{", "%h{", "%T{"]).Any(rpk => layout.Contains(rpk, StringComparison.Ordinal)))
        {
            context.Warn("warning: --format prints those braces as they are. %I is the timestamp as a readable time, "
                + "and %H{NAME} is one header");
        }

        if (!Names.Contains(layout) && layout.Replace("\\n", "").Any(char.IsLetter)
            && new RecordFormat(layout).IsConstant)
        {
            context.Warn("warning: --format has no specifier such as %s, so it prints nothing of a record");
        }

        return new(layout, context.Configuration)
        {
            Decoder = decoder,
            Keys = new(PlainFormat.Find(context.Value(KeyFormat)), context.Warn)
            {
                Hints = context.Screen.IsForPerson && !Names.Contains(layout) && new RecordFormat(layout).HasAny("k"),
            },
            OnSkipped = !context.Value(Skip) ? null : message =>
            {
                context.Warn($"skipped {message}");
                context.ExitCode = CommandErrors.Failed;
            },
        };
    }

    private bool HasLayout(ToolContext context) =>
        context.IsGiven(Format) && SchemaFiles.TypeOf(NameOf(context)) is null;
}
