using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Cli.Records;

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
        ReadOnlySpan<byte> header = RemoteSchemas.IdHeaderOf(record.Headers, isKey);
        if (mode == Mode.Detected && !SchemaFrame.IsLikely(bytes, header))
        {
            Warn(record, isKey, _decoded.Contains((topic, isKey)) ? "has no schema, unlike earlier ones" : null);
            return null;
        }

        try
        {
            SchemaFrame frame = SchemaFrame.Require(bytes, header);
            LoadedSchema schema =
                (mode == Mode.Required ? schemas.Find(frame, topic, isKey) : schemas.Guess(frame, topic, isKey))
                ?? throw new FormatException(RemoteSchemas.Lacks(frame));
            ReadOnlyMemory<byte> json = schema.Decode(bytes, header, withDefaults: context.Screen.IsForPerson);
            _decoded.Add((topic, isKey));
            RegisteredSchema known = schema.Registered;
            string format = SchemaFiles.Formats[(int)known.Schema.Type];
            StoredForm stored = new(format, bytes.ToArray(), known.Id > 0 ? known.Id : null, known.Guid);
            return (json, stored with { IsDecodedOnRequest = true });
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

    private void Warn(scoped in PrintedRecord record, bool isKey, string? problem)
    {
        if (problem is not null && _warned.Add((record.Partition.Topic, isKey)))
        {
            context.Warn($"some {(isKey ? "keys" : "values")} are printed as they are: {record.Partition} offset "
                + $"{record.Offset} {problem}");
        }
    }
}
