using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry;
using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Converts the keys and values of one HTTP request to bytes. Data that names a schema is encoded by it or
/// rejected, because a plain record would stop the topic's consumers.</summary>
internal sealed class DataEncoder(AdminServices services, AdminCall call, TopicImage topic)
{
    private const string JsonSchema = "JSONSCHEMA";

    private readonly Dictionary<bool, TopicForm> _forms = [];
    private readonly HashSet<string> _warned = [];

    public string Topic => topic.Name;

    public static byte[] FromBase64(string what, string text)
    {
        try
        {
            return Convert.FromBase64String(text);
        }
        catch (FormatException)
        {
            throw AdminHttpException.BadRequest($"{what}: data is not base64");
        }
    }

    /// <exception cref="AdminHttpException">The data does not fit its type or its schema.</exception>
    public async ValueTask<(ReadOnlyMemory<byte>? Bytes, ProducedDataResult? Result, string? Warning)> EncodeAsync(
        bool isKey, ProduceBody record, List<RecordHeader> headers, RequestWork work)
    {
        // A JSON null means no data, for every type.
        if ((isKey ? record.Key : record.Value) is not { Data: { } data } body)
        {
            return default;
        }

        try
        {
            TopicForm form = await FormAsync(isKey);
            body = body.WithoutBlanks();

            // A topic takes a tombstone with any key, and that key may be older than the topic's validation.
            bool isImplied = form is { DemandsId: true, Subject: not null } && record.Value?.Data is not null
                && body is { Type: null, NamesSchema: false } && RecordInput.IdHeaderOf(headers, isKey).IsEmpty;
            return await EncodeAsync(form, isImplied, body, data, headers, work);
        }
        catch (FormatException error)
        {
            throw AdminHttpException.BadRequest($"{(isKey ? "key" : "value")}: {error.Message}");
        }
    }

    /// <param name="isImplied">True to encode by the topic's subject, although the request names no schema.</param>
    private async ValueTask<(ReadOnlyMemory<byte>?, ProducedDataResult?, string?)> EncodeAsync(
        TopicForm form, bool isImplied, ProduceDataBody body, JsonElement data, List<RecordHeader> headers,
        RequestWork work)
    {
        bool isKey = form.IsKey;
        string what = isKey ? "key" : "value";
        byte[]? idHeader = RecordInput.IdHeaderOf(headers, isKey) is [_, ..] id ? id.ToArray() : null;
        bool isJson = body.Type is null or "JSON";
        if (body.Type is "AVRO" or "PROTOBUF" or JsonSchema || (body.Type is null && body.NamesSchema)
            || isImplied || (isJson && !body.NamesSchema && await IsKnownAsync(isKey, idHeader)))
        {
            call.Caller.Require(AclOperation.Read, AclResourceType.Topic, SchemasTopic.Name);
            SchemaChoice choice = ChoiceOf(isKey, body, idHeader) with { IsImplied = isImplied };
            EncodedRecord record = await services.Registry.Api.EncodeAsync(
                choice, JsonMarshal.GetRawUtf8Value(data).ToArray(), work);
            return (record.Bytes, new(record.Type == "JSON" ? JsonSchema : record.Type, record.Bytes.Length)
            {
                Subject = record.Subject,
                SchemaId = record.Id,
                SchemaVersion = record.Version,
            }, WarnOfForm(form, record.Bytes, headers));
        }

        byte[] bytes = Plain(what, body.Type, data);
        bool hasId = !RecordInput.IsPlain(bytes, headers, isKey);
        if (body.NamesSchema && !(body.Type == "BINARY" && hasId))
        {
            throw AdminHttpException.BadRequest(
                $"{what}: data of the type {body.Type} is stored without a schema. Leave out the type to encode it "
                + "by the schema that it names");
        }

        string? warning = WarnOfForm(form, bytes, headers);
        if (isJson && idHeader is not null)
        {
            warning = Warn($"The {what} is stored as plain JSON, because the schema in its header was not found in "
                + "this cluster's registry, or the registry could not be read. That is right only for a JSON Schema.");
        }

        return (bytes, new(body.Type ?? "JSON", bytes.Length), warning);
    }

    /// <summary>Converts BINARY from base64, STRING to UTF-8, takes JSON verbatim, and writes a number or a UUID as
    /// its plain serializer does.</summary>
    private static byte[] Plain(string what, string? type, JsonElement data) => type switch
    {
        "BINARY" => FromBase64(what, Text(what, data)),
        "STRING" => Encoding.UTF8.GetBytes(Text(what, data)),
        "JSON" or null => JsonMarshal.GetRawUtf8Value(data).ToArray(),
        _ when PlainFormat.Find(type) is { } format =>
            RecordInput.ToBytes(format, data.ValueKind == JsonValueKind.String ? data.GetString()! : data.GetRawText()),
        _ => throw AdminHttpException.BadRequest(
            $"{what}: the type must be BINARY, STRING or JSON, or AVRO, JSONSCHEMA or PROTOBUF, or one of "
            + $"{string.Join(", ", PlainFormat.Names).ToUpperInvariant()}, not {type}"),
    };

    private static string Text(string what, JsonElement data) => data.ValueKind == JsonValueKind.String
        ? data.GetString()!
        : throw AdminHttpException.BadRequest($"{what}: data of this type must be a string");

    private SchemaChoice ChoiceOf(bool isKey, ProduceDataBody body, byte[]? idHeader) => new(Topic, isKey)
    {
        Id = body.SchemaId,
        Version = body.SchemaVersion,
        Text = body.Schema,
        Type = body.Type switch { "JSON" => null, JsonSchema => "JSON", var other => other },
        Subject = body.Subject,
        Strategy = body.SubjectNameStrategy,
        Message = body.ProtobufMessage,
        IdHeader = idHeader,
    };

    // True if this cluster's registry has the schema that the record's header names. If it has not, the header may name
    // a JSON Schema of another registry, and the JSON is then already the right payload.
    private async ValueTask<bool> IsKnownAsync(bool isKey, byte[]? idHeader) =>
        idHeader is not null && services.Forms.MayReadSchemas(call)
        && (await services.Registry.Api.CreateDecoderAsync()).Knows(Topic, isKey, idHeader);

    public async ValueTask<TopicForm> FormAsync(bool isKey)
    {
        if (!_forms.TryGetValue(isKey, out TopicForm? form))
        {
            NewestRecords newest = await services.Forms.NewestAsync(call, topic, isFresh: false);
            form = await services.Forms.DecideAsync(call, Topic, isKey, newest);
            _forms[isKey] = form;
        }

        return form;
    }

    private string? WarnOfForm(TopicForm form, byte[] bytes, List<RecordHeader> headers) =>
        form.Warning(
            RecordInput.FormOf(bytes, headers, form.IsKey), $"give \"subject\":\"{form.Subject}\" in place of the type")
        is { } text ? Warn(text) : null;

    /// <summary>Adds a warning to the headers of the response, once and if they are not sent yet. Returns it.</summary>
    public string Warn(string warning)
    {
        call.Review(_warned.Add(warning) && !call.Http.Response.HasStarted ? [Effect.Notice(warning)] : []);
        return warning;
    }
}
