using System.CommandLine;
using System.Text;

namespace KRaftSharp.Cli.Records;

/// <summary>The options of <c>produce --format csv</c>.</summary>
internal sealed class CsvOptions
{
    private readonly Option<string?> _key = new("--key-column")
    {
        Description = "The CSV column that is also the key (default: records have no key)",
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

    private Option[] All => [_key, _delimiter, _encoding];

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    public bool HasKey(ToolContext context) => context.IsGiven(_key);

    /// <summary>Returns null for another format.</summary>
    public CsvLayout? Read(ToolContext context, RecordEncoding format, bool allowsMissingKey)
    {
        if (format != RecordEncoding.Csv)
        {
            return Array.Find(All, context.IsGiven) is { } given
                ? throw new ArgumentException($"{given.Name} requires --format csv")
                : null;
        }

        string? key = context.Value(_key)?.Trim();
        Usage.RejectIf(key is "", "--key-column must not be empty");
        return new(key, DelimiterOf(context.Value(_delimiter)), EncodingOf(context.Value(_encoding)), allowsMissingKey);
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
