using System.Text;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The command line of <c>produce</c>. A null stands for an option that the user has not given.</summary>
internal sealed record ProduceRequest
{
    public required string Topic { get; init; }

    public FileInfo? File { get; init; }

    /// <summary>Without it, lines are sent as text only if nothing speaks against that.</summary>
    public RecordEncoding? Format { get; init; }

    public Encoding? Encoding { get; init; }

    public string? Separator { get; init; }

    /// <summary>The CSV column or JSON field that is also the key.</summary>
    public string? KeyField { get; init; }

    public string? Key { get; init; }

    public RecordHeader[]? Headers { get; init; }

    public int? Partition { get; init; }

    public string? Partitioner { get; init; }

    public bool? KeepsTimestamps { get; init; }

    public bool AllowsMissingKey { get; init; }

    public bool IsTombstone { get; init; }

    public bool IsWhole { get; init; }

    public bool CreatesTopic { get; init; }

    public bool IsQuiet { get; init; }

    public CsvLayout Csv { get; init; } = new();

    public SchemaRequest Schema { get; init; } = new();

    public bool HasKeys => (Key ?? Separator ?? KeyField) is not null;

    public bool IsPacked => string.Equals(File?.Extension, ".gz", StringComparison.OrdinalIgnoreCase);

    /// <summary>The file's extension in lower case, without that of gzip.</summary>
    public string? Extension =>
        Path.GetExtension(IsPacked ? Path.GetFileNameWithoutExtension(File!.Name) : File?.Name)?.ToLowerInvariant();
}

/// <summary>The user's choices of schemas, and of the forms of keys and values.</summary>
internal sealed record SchemaRequest
{
    public const string AsText = "string";
    public const string BySchema = "schema";

    public string? File { get; init; }

    public string[]? References { get; init; }

    public string? Subject { get; init; }

    public string? Message { get; init; }

    public string? KeyFormat { get; init; }

    public string? ValueFormat { get; init; }

    public bool IsAsShown { get; init; }
}
