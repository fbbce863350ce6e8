using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Fields;

/// <summary>Tells <see cref="FieldCheck"/> which fields each request body of /v1 and /v3 has.</summary>
/// <remarks>The serializer's metadata has the names, but not what a missing field means: an offset reset without
/// "topics" resets all topics. So the table below adds rules for some bodies. Decisive names such a field, and Content
/// the fields that hold a user's data. Tolerated lists unknown fields that are harmless, and Review finds known fields
/// that contradict each other or have no effect.</remarks>
internal static class AdminShapes
{
    private static readonly ConcurrentDictionary<JsonTypeInfo, BodyShape> Shapes = new();

    private static readonly Lazy<FieldName[]> TopicSettings =
        new(() => [.. TopicConfigs.All.All.Select(key => new FieldName(key.Name))]);

    // The types of Confluent's API, except JSON, which is the default.
    private static readonly string[] OtherTypes = ["BINARY", "STRING", "AVRO", "JSONSCHEMA", "PROTOBUF"];

    private static readonly BodyShape Record = new([])
    {
        Content = ["key", "value"],
        Decisive = "value",

        // Beside a value, "type":"STRING" was meant to go inside that value, and is a mistake. But "type":"order" is
        // only the caller's own label for the record.
        IsHarmless = (member, body) =>
            member.Name == "type" && body["value"] is not null && !OtherTypes.Contains(member.Text.ToUpperInvariant()),
        Review = body => body.Shape.Content.Any(body.Known.ContainsKey)
            ? []
            : [$"The fields '{body.Path}key' and '{body.Path}value' are missing, so the record is empty"],
    };

    private static readonly Dictionary<Type, BodyShape> Rules = new()
    {
        [typeof(ProduceBody)] = Record,
        [typeof(ProduceBatchEntryBody)] = Record,
        [typeof(ProduceDataBody)] = new([]) { Content = ["data"], Review = ReviewData },
        [typeof(ProduceHeaderBody)] = new([]) { Decisive = "value" },
        [typeof(NameValueBody)] = new([])
        {
            Decisive = "value",
            Example = """{"configs":[{"name":"retention.ms","value":"-1"}]}""",
        },
        [typeof(MoveBody)] = new([]) { Decisive = "replicas", Tolerated = ["adding_replicas", "removing_replicas"] },
        [typeof(ElectBody)] = new([]) { Decisive = "partitions" },
        [typeof(SwitchMirrorBody)] = new([]) { Decisive = "topics" },
        [typeof(TokenBody)] = new([]) { Tolerated = ["max_ms"] },
        [typeof(CreateTopicBody)] = new([]) { Review = ReviewTopic },
        [typeof(UpdateTopicBody)] = new([]) { Review = ReviewGrowth },
        [typeof(UpdateConfigBody)] = new([]) { Review = ReviewSetting },
        [typeof(ResetOffsetsBody)] = new([])
        {
            Decisive = "topics",
            Example = """{"to":"offset","value":5,"topics":["orders"],"partitions":[0]}""",
            Review = body => body.Idle("value", body["to"]?.Text is "earliest" or "latest", "with earliest or latest"),
        },
        [typeof(AlterConfigBody)] = new([])
        {
            Review = body => body.Idle("value", body["operation"]?.Text == "DELETE", "with DELETE"),
        },
    };

    /// <param name="type">Null for a route without a body.</param>
    public static BodyShape Of(JsonTypeInfo? type) =>
        type is null ? BodyShape.None : Shapes.GetOrAdd(type, static type => Describe(type)!);

    private static BodyShape? Describe(JsonTypeInfo type) => type.Kind switch
    {
        JsonTypeInfoKind.Enumerable => Describe(type.Options.GetTypeInfo(type.ElementType!)),
        JsonTypeInfoKind.Dictionary => BodyShape.Map,
        JsonTypeInfoKind.Object => Rules.GetValueOrDefault(type.Type, BodyShape.None) with
        {
            Fields = [.. type.Properties.Where(one => one.Get is not null).Select(one => new BodyField(
                new FieldName(one.Name), Describe(type.Options.GetTypeInfo(one.PropertyType)), one.IsRequired))],
        },
        _ => null,
    };

    private static IEnumerable<string> ReviewData(BodyObject body)
    {
        if (body.Known.ContainsKey("data"))
        {
            return body.Idle("schema_id", body["type"]?.Text == "BINARY", "beside 'type'");
        }

        // In "value":{"type":"click"}, the caller has sent a document without wrapping it in "data", and would store
        // a tombstone. Only the type names of Confluent's API show that null is meant.
        string missing = $"The field '{body.Path}data' is missing";
        return body["type"]?.Text is not { } type || type == "JSON" || OtherTypes.Contains(type)
            ? [$"{missing}, so null is stored"]
            : throw new FieldException($"{missing}, and '{body.Path}type' is not BINARY, STRING or JSON");
    }

    private static IEnumerable<string> ReviewSetting(BodyObject body) =>
        body["value"] is not null && body.Unknown.Exists(one => one.Name == "operation" && one.Text != "SET")
            ? throw new FieldException("The field 'operation' is unknown here. This route always sets the value")
            : [];

    // A client may read a topic and send the whole response back. In that body "configs" is only a link, and the
    // replication factor is the present one, so neither field asks for a change.
    private static IEnumerable<string> ReviewGrowth(BodyObject body)
    {
        bool isResponse = body.Unknown.Exists(one => one.Name is "kind" or "topic_id" or "cluster_id");
        foreach (JsonMember member in isResponse ? [] : body.Unknown.Where(one => one.Kind != JsonTokenType.Null))
        {
            FieldName name = new(member.Name);
            if (name.MayMean(new("configs")) || name.MayMean(new("replication_factor"))
                || TopicSettings.Value.Any(name.IsVariantOf))
            {
                throw new FieldException($"The field '{name.Text}' is unknown here. This route only adds partitions. "
                    + "Change settings with configs:alter, and replicas with /v1/reassignments");
            }
        }

        return [];
    }

    private static IEnumerable<string> ReviewTopic(BodyObject body)
    {
        foreach (FieldName name in body.Unknown.Select(member => new FieldName(member.Name)))
        {
            if (TopicSettings.Value.FirstOrDefault(name.IsVariantOf) is { } setting)
            {
                throw new FieldException($"The field '{name.Text}' is unknown here. Set {setting.Text} in 'configs'");
            }
        }

        if (body["replicas_assignments"] is { } assignments && assignments.Children.Any())
        {
            Require("partitions_count", assignments);
            Require("replication_factor", assignments.Fields.FirstOrDefault(one => one.Name == "broker_ids"));
        }

        return [];

        void Require(string name, JsonMember list)
        {
            int count = list.Children.Count();
            if (body[name]?.Text is { } given and not ("-1" or "0") && given != $"{count}")
            {
                throw new FieldException($"The field '{name}' contradicts 'replicas_assignments', which has {count}");
            }
        }
    }
}
