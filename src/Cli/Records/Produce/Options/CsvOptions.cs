using System.CommandLine;

namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The options of <c>produce --format csv</c>.</summary>
internal sealed class CsvOptions
{
    private readonly Option<string?> _delimiter = new("--delimiter")
    {
        Description = "The character between CSV cells, \\t for a tab (default: as in the first row)",
        HelpName = "character",
    };

    private readonly Option<string?> _columns = new("--columns")
    {
        Description = "The names of the CSV columns, with commas, for a file without a header; an empty name leaves "
            + "a column out",
        HelpName = "names",
    };

    private readonly Option<string?> _firstRow = new("--first-row")
    {
        Description = "What the first CSV row is: header or data (default: data with --columns, else header)",
        HelpName = "role",
    };

    private readonly Option<int> _skipped = new("--skip-lines")
    {
        Description = "Skip this many lines above the CSV table, such as a title",
        HelpName = "count",
    };

    private readonly Option<bool> _decimalComma = new("--decimal-comma")
    {
        Description = "The numbers in the CSV file are written as 3,50",
    };

    private readonly Option<string?> _dateFormat = new("--date-format")
    {
        Description = "The form of dates in the CSV file, such as dd.MM.yyyy or M/d/yyyy (default: yyyy-MM-dd)",
        HelpName = "pattern",
    };

    private readonly Option<string?> _zone = new("--time-zone")
    {
        Description = "The zone of CSV timestamps that have none, such as UTC or Europe/Berlin",
        HelpName = "zone",
    };

    public CsvOptions() => _firstRow.AcceptOnlyFromAmong("header", "data");

    private Option[] All => [_delimiter, _columns, _firstRow, _skipped, _decimalComma, _dateFormat, _zone];

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    /// <exception cref="ArgumentException">An option is invalid, or does not fit the format.</exception>
    public CsvLayout Read(ToolContext context, RecordEncoding? format)
    {
        if (format != RecordEncoding.Csv && Array.Find(All, context.IsGiven) is { } given)
        {
            throw new ArgumentException($"{given.Name} requires --format csv");
        }

        string? dates = context.Value(_dateFormat);
        Usage.RejectIf(
            context.Value(_firstRow) == "data" && !context.IsGiven(_columns), "--first-row data requires --columns");
        Usage.RejectIf(context.Value(_skipped) < 0, "--skip-lines must not be negative");
        Usage.RejectIf(
            dates is not null && !"yMd".All(dates.Contains),
            $"--date-format needs y for the year, M for the month and d for the day, as in dd.MM.yyyy, not '{dates}'");
        Usage.RejectIf(
            dates.AsSpan().ContainsAny("Hhms"),
            "--date-format takes only the date, as in dd.MM.yyyy; in a cell, a time such as 9:30 or 21:30:15 can "
            + "follow it");
        return new()
        {
            Delimiter = DelimiterOf(context.Value(_delimiter)),
            Columns = context.Value(_columns)?.Split(',', StringSplitOptions.TrimEntries),
            HasHeader = context.Value(_firstRow) is { } role ? role == "header" : null,
            SkippedLines = context.Value(_skipped),
            HasDecimalComma = context.Value(_decimalComma),
            DateFormat = dates,
            Zone = context.Value(_zone) is { } zone ? ZoneOf(zone) : null,
        };
    }

    private static char? DelimiterOf(string? text) => text switch
    {
        null => null,
        "\\t" or "\t" => '\t',
        [>= ' ' and <= '~' and not '"' and var one] when !char.IsAsciiLetterOrDigit(one) => one,
        _ => throw new ArgumentException($"--delimiter must be one character such as ; or \\t, not '{text}'"),
    };

    private static TimeZoneInfo ZoneOf(string name) => TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
        ? zone
        : throw new ArgumentException(
            $"--time-zone must be a zone that this machine knows, such as UTC or Europe/Berlin, not '{name}'");
}
