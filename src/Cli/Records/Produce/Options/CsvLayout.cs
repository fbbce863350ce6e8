namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The user's description of a CSV file.</summary>
internal sealed record CsvLayout
{
    /// <summary>Null to take it from the first row.</summary>
    public char? Delimiter { get; init; }

    /// <summary>Null to take the names from the header. An empty name leaves a column out.</summary>
    public string[]? Columns { get; init; }

    /// <summary>Null if the user has not said what the first row is.</summary>
    public bool? HasHeader { get; init; }

    public int SkippedLines { get; init; }

    public bool HasDecimalComma { get; init; }

    /// <summary>A pattern of .NET for dates; null for ISO 8601.</summary>
    public string? DateFormat { get; init; }

    /// <summary>The zone of timestamps that have none.</summary>
    public TimeZoneInfo? Zone { get; init; }
}
