using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Mirror.Connections;

namespace KRaftSharp.Mirror.Commands;

/// <summary>The form of commands and results on the wire, and of a stored login. Uses no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(MirrorCommand))]
[JsonSerializable(typeof(MirrorResult))]
[JsonSerializable(typeof(CreateMirrorBody))]
[JsonSerializable(typeof(AlterMirrorBody))]
[JsonSerializable(typeof(SwitchMirrorBody))]
internal sealed partial class MirrorJson : JsonSerializerContext
{
    public static byte[] Encode(MirrorCommand command) =>
        JsonSerializer.SerializeToUtf8Bytes(command, Default.MirrorCommand);

    public static byte[] Encode(MirrorResult result) =>
        JsonSerializer.SerializeToUtf8Bytes(result, Default.MirrorResult);

    public static byte[] Encode(SourceLogin login) => JsonSerializer.SerializeToUtf8Bytes(login, Default.SourceLogin);

    /// <exception cref="InvalidDataException">The JSON is malformed or has another shape.</exception>
    public static T Decode<T>(byte[] json, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            // The parser's message can quote a part of the login.
            throw new InvalidDataException("the JSON of a mirror is malformed, or from another release");
        }
    }
}

/// <summary>The body of the route that creates a mirror.</summary>
/// <param name="SourceConfig">The text of a file with client properties.</param>
/// <param name="Files">The content of each file that the properties name, by its path.</param>
internal sealed record CreateMirrorBody(
    string Name, string Source, string? SourceConfig = null, Dictionary<string, byte[]>? Files = null,
    string? Topics = null, bool Acls = false);

/// <summary>The body of the route that changes a mirror. A null member stays as it is.</summary>
internal sealed record AlterMirrorBody(
    string? Source = null, string? SourceConfig = null, Dictionary<string, byte[]>? Files = null,
    string? Topics = null, bool? Acls = null, bool AcceptLoss = false);

/// <param name="Topics">A regular expression. Null selects all topics.</param>
/// <param name="AcceptLoss">True to promote although the plan names a loss.</param>
internal sealed record SwitchMirrorBody(string? Topics = null, bool AcceptLoss = false);
