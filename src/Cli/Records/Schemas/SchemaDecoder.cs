using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Cli.Records.Schemas;

/// <summary>Converts the keys and values of <c>consume</c> to JSON by their schemas.</summary>
internal sealed class SchemaDecoder(ToolContext context, RemoteSchemas schemas)
{
    private readonly HashSet<(string Topic, bool IsKey)> _decoded = [];
    private readonly HashSet<(string Topic, bool IsKey)> _warned = [];

    /// <summary>Specifies which keys or values are decoded.</summary>
    internal enum Mode
    {
        None,

        /// <summary>Those that seem to have a schema id. The others are printed as they are, and the first of them that
        /// fails, or that follows decoded ones, gets a warning.</summary>
        Detected,

        /// <summary>All of them. A failure is an error.</summary>
        Required,
    }

    public Mode Keys { get; set; }

    public Mode Values { get; set; }

    public bool ShowsDates { get; init; }

    /// <summary>The schema that the user has named for values without an id, and an id to use in its place.</summary>
    public (LoadedSchema Schema, byte[] Header)? Chosen { get; init; }

    /// <summary>Returns the record with JSON for its decoded parts.</summary>
    public PrintedRecord Decode(scoped in PrintedRecord record)
    {
        (ReadOnlyMemory<byte> Json, StoredForm Stored)? key = record.HasKey ? Decode(record, isKey: true) : null;
        (ReadOnlyMemory<byte> Json, StoredForm Stored)? value = record.HasValue ? Decode(record, isKey: false) : null;
        return record with
        {
            Key = key is null ? record.Key : key.Value.Json.Span,
            Value = value is null ? record.Value : value.Value.Json.Span,
            StoredKey = key?.Stored,
            StoredValue = value?.Stored,
        };
    }

    private (ReadOnlyMemory<byte>, StoredForm)? Decode(scoped in PrintedRecord record, bool isKey)
    {
        (Mode mode, string topic) = (isKey ? Keys : Values, record.Partition.Topic);
        if (mode == Mode.None)
        {
            return null;
        }

        ReadOnlySpan<byte> bytes = isKey ? record.Key : record.Value;
        ReadOnlySpan<byte> header = RecordInput.IdHeaderOf(record.Headers, isKey);
        if (mode == Mode.Detected && !SchemaFrame.IsLikely(bytes, header))
        {
            Warn(record, isKey, _decoded.Contains((topic, isKey)) ? "has no schema, unlike earlier ones" : null);
            return null;
        }

        try
        {
            (LoadedSchema Schema, byte[] Header)? chosen = isKey ? null : Chosen;
            LoadedSchema schema = chosen?.Schema ?? Find(bytes, header, topic, isKey, mode);
            ReadOnlyMemory<byte> json = schema.Decode(bytes, chosen is null ? header : chosen.Value.Header, ShowsDates);
            _decoded.Add((topic, isKey));
            RegisteredSchema known = schema.Registered;
            string format = SchemaFiles.Formats[(int)known.Schema.Type];
            StoredForm stored = new(format, bytes.ToArray(), known.Id > 0 ? known.Id : null, known.Guid);
            return (json, stored with { IsDecodedOnRequest = true });
        }
        catch (FormatException error) when (!isKey && Chosen is not null && SchemaFrame.IsLikely(bytes, []))
        {
            throw new FormatException(
                $"{error.Message}. The value seems to have a schema id, for which --decode alone is enough", error);
        }
        catch (Exception error) when (
            mode == Mode.Detected && (error is FormatException || RemoteSchemas.IsFailure(error)))
        {
            if (error is not FormatException)
            {
                // The registry has failed, so stop decoding the keys or the values. Otherwise the command would wait
                // for the registry again for each further schema.
                (Keys, Values) = isKey ? (Mode.None, Values) : (Keys, Mode.None);
            }

            Warn(record, isKey, $"seems to have a schema, but could not be decoded: {error.Message}");
            return null;
        }
    }

    private LoadedSchema Find(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> header, string topic, bool isKey, Mode mode)
    {
        SchemaFrame frame = SchemaFrame.Read(bytes, header) ?? throw new FormatException(
            "the data has no schema id, neither in front nor in a header; --schema or --subject names its schema");
        return (mode == Mode.Required ? schemas.Find(frame, topic, isKey) : schemas.Guess(frame, topic, isKey))
            ?? throw new FormatException(RemoteSchemas.Lacks(frame));
    }

    private void Warn(scoped in PrintedRecord record, bool isKey, string? problem)
    {
        if (problem is not null && _warned.Add((record.Partition.Topic, isKey)))
        {
            context.Warn($"some {(isKey ? "keys" : "values")} are printed as they are: {record.Partition} offset "
                + $"{record.Offset} {problem}");
        }
    }
}
