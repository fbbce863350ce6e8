using System.Text;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>The user's description of a CSV file.</summary>
/// <param name="KeyColumn">Null for records without a key.</param>
/// <param name="Delimiter">Null to take it from the header row.</param>
/// <param name="Encoding">Null for UTF-8, and Windows-1252 where that is invalid.</param>
internal sealed record CsvLayout(
    string? KeyColumn = null, char? Delimiter = null, Encoding? Encoding = null, bool AllowsMissingKey = false);
