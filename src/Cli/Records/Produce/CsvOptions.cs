using System.CommandLine;
using System.Text;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>The options of <c>produce --format csv</c>, and the key's column, which can also be a field of JSON.
/// </summary>
internal sealed class CsvOptions
{
    private readonly Option<string?> _key = new("--key-column", "--key-field")
    {
        Description = "The CSV column or JSON field that is also the key, such as id or customer.id (default: records "
            + "have no key)",
        HelpName = "name",
    };

    private readonly Option<string?> _delimiter = new("--delimiter")
    {
        Description = "The character between CSV cells, \\t for a tab (default: as in the header row)",
        HelpName = "character",
    };

    private readonly Option<string?> _encoding = new("--encoding")
    {
        Description = "The code page of a CSV file that is not Unicode, such as windows-1250",
        HelpName = "name",
    };

    public Option Key => _key;

    private Option[] OnlyOfCsv => [_delimiter, _encoding];

    public void AddTo(Command command) => Array.ForEach([_key, .. OnlyOfCsv], command.Add);

    /// <summary>Returns the name of the key's column or field, or null.</summary>
    public string? KeyName(ToolContext context)
    {
        string? key = context.Value(_key)?.Trim();
        Usage.RejectIf(key is "", "--key-column must not be empty");
        return key;
    }

    /// <summary>Returns null for another format.</summary>
    public CsvLayout? Read(ToolContext context, RecordEncoding format, bool allowsMissingKey)
    {
        if (format != RecordEncoding.Csv)
        {
            return Array.Find(OnlyOfCsv, context.IsGiven) is { } given
                ? throw new ArgumentException($"{given.Name} requires --format csv")
                : null;
        }

        return new(
            KeyName(context), DelimiterOf(context.Value(_delimiter)), EncodingOf(context.Value(_encoding)),
            allowsMissingKey);
    }

    private static char? DelimiterOf(string? text) => text switch
    {
        null => null,
        "\\t" or "\t" => '\t',
        [>= ' ' and <= '~' and not ('"' or '#') and var one] => one,
        _ => throw new ArgumentException($"--delimiter must be one character such as ; or \\t, not '{text}'"),
    };

    private static Encoding? EncodingOf(string? name) => name?.ToLowerInvariant() switch
    {
        null => null,
        "utf-8" or "utf8" => new UTF8Encoding(false, throwOnInvalidBytes: true),
        "iso-8859-1" or "latin1" => Encoding.Latin1,
        _ => CodePagesEncodingProvider.Instance.GetEncoding(
            name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
            ?? throw new ArgumentException($"--encoding must be a code page such as windows-1250, not '{name}'"),
    };
}
