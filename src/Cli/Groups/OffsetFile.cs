using System.Globalization;
using KRaftSharp.Cli.Input;
using KRaftSharp.Client;

namespace KRaftSharp.Cli.Groups;

/// <summary>Parses the output of <c>kafka-consumer-groups --export</c>, also as a spreadsheet saves it.</summary>
/// <remarks>Rows are <c>topic,partition,offset</c> or <c>group,topic,partition,offset</c>; a header row can give
/// another order. Cells are separated by commas, semicolons or tabs and can be quoted.</remarks>
internal static class OffsetFile
{
    private static readonly string[][] OtherTables = [["member", "client", "host"], ["rebalanced", "why"]];

    /// <summary>Returns the offsets that apply to <paramref name="group"/>.</summary>
    /// <exception cref="FormatException">A row is malformed or contradicts another, or no row applies.</exception>
    public static Dictionary<TopicPartition, long> Parse(string name, string text, string group, Action<string> warn)
    {
        Dictionary<TopicPartition, long> offsets = [];
        SortedSet<string> otherGroups = new(StringComparer.Ordinal);
        Columns? columns = null;
        bool isOtherTable = false;
        using StringReader lines = new(text);
        for (int number = 1; lines.ReadLine() is { } line; number++)
        {
            if (line.AsSpan().Trim(" ,;\t\"").IsEmpty || (line[0] == '#' && !group.StartsWith('#'))
                || line.StartsWith("sep=", StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            char separator = columns?.Separator ?? ",;\t".MaxBy(one => Split(line, one).Count);
            List<string> cells = Split(line, separator);
            if (Columns.FromHeader(cells, separator) is { } header)
            {
                (columns, isOtherTable) = (header, false);
                continue;
            }

            // 'groups describe --output tsv' prints tables of members and rebalances after the offsets. Skip their
            // rows.
            isOtherTable |= columns is not null && OtherTables.Any(names => !names.Except(cells).Any());
            if (isOtherTable)
            {
                continue;
            }

            if (columns is { IsDescription: true } && cells.ElementAtOrDefault(columns.Offset) is "" or "-")
            {
                warn($"{name}, line {number}: skipped a partition without a committed offset");
                continue;
            }

            columns ??= cells.Count >= 4 && ParseNumber(cells[3]) is not null
                ? new Columns(separator, Count: 4, Group: 0, Topic: 1, Partition: 2, Offset: 3)
                : new Columns(separator, cells.Count, Group: -1, Topic: 0, Partition: 1, Offset: 2);
            (TopicPartition partition, long offset) = columns.Read(cells) ?? throw new FormatException(
                $"{name}, line {number}: '{TextFile.Excerpt(line)}' is not of the form "
                + $"{(columns.Group < 0 ? "" : "group,")}topic,partition,offset: {columns.Check(cells)}");
            if (columns.Group >= 0 && cells[columns.Group] != group)
            {
                otherGroups.Add(cells[columns.Group]);
            }
            else if (!offsets.TryAdd(partition, offset) && offsets[partition] != offset)
            {
                throw new FormatException(
                    $"{name}, line {number}: an earlier line gives {partition} the offset {offsets[partition]}");
            }
        }

        string others = TextFile.Excerpt(string.Join(", ", otherGroups.Select(other => $"'{other}'")));
        if (offsets.Count == 0)
        {
            throw new FormatException(
                $"{name} has no offsets for group '{group}'" + (others.Length > 0 ? $", only for {others}" : ""));
        }

        if (others.Length > 0)
        {
            warn($"{name}: skipped the rows of other groups: {others}");
        }

        return offsets;
    }

    /// <summary>Splits a row as in RFC 4180, and drops empty cells at its end.</summary>
    private static List<string> Split(string line, char separator)
    {
        List<string> cells = [.. (CsvRow.Split(line, separator) ?? [line]).Select(CsvRow.Unpad)];
        return cells[..(cells.FindLastIndex(one => one.Length > 0) + 1)];
    }

    // Accepts the ending ".0", because pandas writes 1200.0 in a column that has an empty cell. It rejects other
    // decimals, because 1.000 can mean a thousand. It also rejects that ending from 2^53 on, where a double is not
    // exact.
    private static long? ParseNumber(string text)
    {
        bool isDouble = text.EndsWith(".0", StringComparison.Ordinal);
        return long.TryParse(isDouble ? text[..^2] : text, NumberStyles.None, CultureInfo.InvariantCulture, out long n)
            && (!isDouble || n < 1L << 53)
                ? n
                : null;
    }

    private sealed record Columns(char Separator, int Count, int Group, int Topic, int Partition, int Offset)
    {
        /// <summary>True for the table of <c>groups describe</c>.</summary>
        public bool IsDescription { get; private init; }

        public static Columns? FromHeader(List<string> cells, char separator)
        {
            List<string> names = cells.ConvertAll(cell => string.Concat(cell.Where(char.IsLetter)).ToLowerInvariant());
            Columns columns = new(
                separator, cells.Count, names.FindIndex(name => name.Contains("group", StringComparison.Ordinal)),
                Find("topic", "topicname"), Find("partition", "partitionid"),
                Find("newoffset", "offset", "currentoffset", "committed", "startoffset"))
            {
                IsDescription = Find("committed", "startoffset") >= 0 && names.Contains("logend"),
            };
            return columns is { Topic: >= 0, Partition: >= 0, Offset: >= 0 } ? columns : null;

            int Find(params string[] spellings) =>
                spellings.Select(one => names.IndexOf(one)).FirstOrDefault(index => index >= 0, -1);
        }

        public (TopicPartition, long)? Read(List<string> cells) => Check(cells) is null
            ? (new TopicPartition(cells[Topic], (int)ParseNumber(cells[Partition])!), ParseNumber(cells[Offset])!.Value)
            : null;

        /// <summary>Returns the error of a row, or null.</summary>
        public string? Check(List<string> cells) => cells.Count switch
        {
            // A row with too many cells may have a number such as 1,234, which was split at its comma.
            var count when count > Count => $"it has {count} cells, but the first row has {Count}",
            var count when count <= new[] { Group, Topic, Partition, Offset }.Max() => "a cell is missing",
            _ when cells[Topic].Length == 0 => "the topic is empty",
            _ when ParseNumber(cells[Partition]) is not <= int.MaxValue => NoNumber("partition", cells[Partition]),
            _ when ParseNumber(cells[Offset]) is null => NoNumber("offset", cells[Offset]),
            _ => null,
        };

        private static string NoNumber(string column, string cell) =>
            $"the {column} '{TextFile.Excerpt(cell)}' must be a whole number in plain digits";
    }
}
