using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Search.Decoding;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Cli.Records.Produce.Encoders;

/// <summary>Turns a key or value that was shown as JSON back into its stored format.</summary>
/// <remarks>People find an Avro record with a search, and give the line to <c>produce</c>, perhaps after an edit. Sent
/// as the JSON that they see, it would stop the topic's consumers. So an unchanged part gets its stored bytes again,
/// and an edited one is encoded by the same schema.</remarks>
internal sealed class ShownRecords(RemoteSchemas schemas, Action<string> warn)
{
    private readonly MessagePackDecoder _messagePack = new(int.MaxValue);
    private readonly Dictionary<bool, TopicSubject> _subjects = [];
    private readonly Dictionary<(bool IsKey, int Id, Guid? Guid), bool> _isVersion = [];
    private readonly HashSet<string> _warned = [];

    /// <summary>Returns the record with the part in its stored format.</summary>
    /// <param name="record">Has the part as the plain text of the line.</param>
    /// <param name="shown">The key or value in the line. The CLI prints it as a string that contains JSON, and the
    /// console as that JSON itself.</param>
    /// <param name="isCopy">True if the line is from another topic.</param>
    /// <exception cref="FormatException">The edit does not fit the schema, or the topic needs a missing one.
    /// </exception>
    public ProducerRecord Restore(ProducerRecord record, bool isKey, JsonElement shown, StoredForm stored, bool isCopy)
    {
        ReadOnlySpan<byte> header = RecordInput.IdHeaderOf(record.Headers, isKey);
        LoadedSchema? schema = null;
        ReadOnlyMemory<byte> original;
        if (!stored.HasSchema)
        {
            original = stored.Format == StoredForm.Json ? stored.Bytes
                : _messagePack.Decode(stored.Bytes) ?? throw new FormatException("the stored bytes are no MessagePack");
        }
        else if ((schema = Choose(record.Topic, isKey, stored, header, isCopy)) is not null)
        {
            original = schema.Decode(stored.Bytes, header);
            if (isCopy && SubjectOf(record.Topic, isKey).IsKnown && !IsVersion(schema, record.Topic, isKey))
            {
                WarnOnce($"warning: the records keep their schemas, although no subject of topic '{record.Topic}' has "
                    + "them. If its consumers expect plain JSON, use --as-shown");
            }
            else if (isCopy && SubjectOf(record.Topic, isKey).Type == SchemaType.Json)
            {
                WarnOnce($"the records keep the ids of their JSON Schemas. If the consumers of topic '{record.Topic}' "
                    + "expect plain JSON, use --as-shown");
            }
        }
        else
        {
            // The header of a JSON Schema is still true of the plain JSON, so it stays unless the topic has another.
            return SchemaFiles.TypeOf(stored.Format) == SchemaType.Json && !SubjectOf(record.Topic, isKey).Exists
                ? record
                : WithoutId(record, isKey);
        }

        byte[] json = JsonOf(shown, wasString: original.Span is [(byte)'"', ..]);
        bool isUnchanged = AreSame(json, original);
        if (!isUnchanged && (shown.ValueKind == JsonValueKind.Null || stored.Format == StoredForm.Json))
        {
            return record;
        }

        ReadOnlyMemory<byte> bytes = schema switch
        {
            _ when isUnchanged => stored.Bytes,
            null => ToMessagePack(json, original, stored.Bytes),
            _ => SchemaCodec.Encode(schema.Parsed, json, stored.Bytes, header, isKey),
        };
        return isKey ? record with { Key = bytes } : record with { Value = bytes };
    }

    /// <summary>Drops the header with the schema id of a part, for a record that has this part as plain JSON.</summary>
    public static ProducerRecord WithoutId(ProducerRecord record, bool isKey) => record with
    {
        Headers = record.Headers?.Where(one => !one.Key.Span.SequenceEqual(SchemaIdHeader.Name(isKey))).ToArray(),
    };

    private static bool IsOriginal(LoadedSchema schema, StoredForm stored) =>
        schema.Registered.Guid is not { } guid || guid == (stored.SchemaGuid ?? guid);

    private static bool AreSame(ReadOnlySpan<byte> one, ReadOnlyMemory<byte> other) => one.SequenceEqual(other.Span)
        || JsonEscapes.Normalize(one).AsSpan().SequenceEqual(JsonEscapes.Normalize(other.Span));

    // For a schema of the type string, the CLI prints "\"abc\"" and the console "abc".
    private static byte[] JsonOf(JsonElement shown, bool wasString) =>
        shown.ValueKind == JsonValueKind.String && Encoding.UTF8.GetBytes(shown.GetString()!) is var text
        && (!wasString || (text is [(byte)'"', ..] && ShownKey.IsJson(text)))
            ? text
            : JsonMarshal.GetRawUtf8Value(shown).ToArray();

    private static string AsPlainJson(bool isKey, string cause) =>
        $"decoded {(isKey ? "keys" : "values")} are sent as plain JSON, because {cause}";

    /// <summary>Returns null if the part is to be sent as plain JSON. Scripts use the lines of <c>consume --decode</c>
    /// to turn a topic with a schema into one of plain JSON, so those lines never fail for lack of a registry.
    /// </summary>
    private LoadedSchema? Choose(string topic, bool isKey, StoredForm stored, ReadOnlySpan<byte> header, bool isCopy)
    {
        try
        {
            if (!stored.IsDecodedOnRequest || !isCopy || ExpectsSchema(topic, isKey, stored, header))
            {
                return Find(topic, isKey, stored, header);
            }

            string subject = SubjectOf(topic, isKey).Name;
            if (SubjectOf(topic, isKey).Exists)
            {
                WarnOnce(AsPlainJson(isKey, $"the subject '{subject}' does not have their schema"));
            }
            else if (!SubjectOf(topic, isKey).IsKnown)
            {
                WarnOnce($"warning: {AsPlainJson(isKey, $"the subject '{subject}' could not be looked up")}");
            }
            else if (schemas.IsExpectedAsync().GetAwaiter().GetResult())
            {
                WarnOnce(AsPlainJson(isKey, $"there is no subject '{subject}'"));
            }
        }
        catch (Exception error) when (stored.IsDecodedOnRequest && RemoteSchemas.IsFailure(error))
        {
            WarnOnce($"warning: {AsPlainJson(isKey, $"their schema cannot be loaded: {error.Message}")}");
        }

        return null;
    }

    // A topic with a JSON Schema may hold plain JSON. So it expects a schema id only if it has that very schema.
    private bool ExpectsSchema(string topic, bool isKey, StoredForm stored, ReadOnlySpan<byte> header) =>
        SubjectOf(topic, isKey).Type is { } type && (type != SchemaType.Json
            || (schemas.Find(SchemaFrame.Require(stored.Bytes, header), topic, isKey) is { } schema
                && IsOriginal(schema, stored) && IsVersion(schema, topic, isKey)));

    /// <summary>Returns null if this cluster lacks the schema, as one without a registry does.</summary>
    private LoadedSchema? Find(string topic, bool isKey, StoredForm stored, ReadOnlySpan<byte> header)
    {
        SchemaFrame frame = SchemaFrame.Require(stored.Bytes, header);
        string problem = "no schema registry was found (--registry names one)";
        if (schemas.IsExpectedAsync().GetAwaiter().GetResult())
        {
            LoadedSchema? schema = schemas.Find(frame, topic, isKey);
            if (schema is not null && IsOriginal(schema, stored))
            {
                return schema;
            }

            problem = schema is null ? RemoteSchemas.Lacks(frame) : $"id {frame.Id} is another schema in this registry";
            if (SubjectOf(topic, isKey).Exists)
            {
                throw new FormatException(
                    $"the {(isKey ? "key" : "value")} cannot keep its schema, because {problem}; 'kraftsharp schemas "
                    + $"copy' copies schemas with their ids, and --format {stored.Format} uses that of the topic");
            }
        }

        WarnOnce($"warning: {AsPlainJson(isKey, problem)}");
        return null;
    }

    private TopicSubject SubjectOf(string topic, bool isKey) => _subjects.TryGetValue(isKey, out TopicSubject known)
        ? known
        : _subjects[isKey] = schemas.SubjectAsync(topic, isKey).GetAwaiter().GetResult();

    private bool IsVersion(LoadedSchema schema, string topic, bool isKey)
    {
        (bool, int, Guid?) key = (isKey, schema.Registered.Id, schema.Registered.Guid);
        return _isVersion.TryGetValue(key, out bool known)
            ? known
            : _isVersion[key] = SubjectOf(topic, isKey).Exists && schemas
                .IsVersionAsync(schema.Registered, SubjectOf(topic, isKey).Name).GetAwaiter().GetResult();
    }

    private ReadOnlyMemory<byte> ToMessagePack(byte[] json, ReadOnlyMemory<byte> original, byte[] stored)
    {
        if (!MessagePackJson.FromJson(original).Span.SequenceEqual(stored))
        {
            WarnOnce("warning: an edited record in MessagePack gets the types of JSON: its times, binary values and "
                + "numbered keys become text");
        }

        return MessagePackJson.FromJson(json);
    }

    private void WarnOnce(string text)
    {
        if (_warned.Add(text))
        {
            warn(text);
        }
    }
}
