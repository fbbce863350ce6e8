using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Hosting;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UseStringEnumConverter = true,
    Converters = [typeof(UuidText)])]
[JsonSerializable(typeof(NodeAnswer[]))]
[JsonSerializable(typeof(ClusterDescription))]
[JsonSerializable(typeof(QuorumDescription))]
[JsonSerializable(typeof(FeatureDescription))]
[JsonSerializable(typeof(IReadOnlyList<TopicView>))]
[JsonSerializable(typeof(IReadOnlyList<GroupListing>))]
[JsonSerializable(typeof(Dictionary<string, Dictionary<string, string?>>))]
internal sealed partial class SupportJson : JsonSerializerContext;

internal sealed class UuidText : JsonConverter<Uuid>
{
    public override Uuid Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Uuid.Parse(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, Uuid value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
