using System.Text.Json;
using System.Text.Json.Serialization;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>The body of a request to create a topic. The records in this file are the bodies of requests to the routes
/// under /v3, which have the form of Confluent's REST API, and the results of producing.</summary>
internal sealed record CreateTopicBody(
    string TopicName, int? PartitionsCount = null, short? ReplicationFactor = null,
    IReadOnlyList<ReplicasAssignmentBody>? ReplicasAssignments = null, IReadOnlyList<NameValueBody>? Configs = null,
    bool? ValidateOnly = null);

internal sealed record ReplicasAssignmentBody(int PartitionId, IReadOnlyList<int> BrokerIds);

internal sealed record NameValueBody(string Name, string? Value = null);

/// <summary>A request to increase the partition count of a topic.</summary>
internal sealed record UpdateTopicBody(int PartitionsCount);

internal sealed record UpdateConfigBody(string? Value);

/// <summary>Config changes that are applied atomically.</summary>
internal sealed record AlterConfigsBody(IReadOnlyList<AlterConfigBody> Data, bool? ValidateOnly = null);

/// <param name="Operation">SET (the default) or DELETE.</param>
/// <param name="Current">The value that the caller has seen, or null for no check.</param>
internal sealed record AlterConfigBody(
    string Name, string? Value = null, string? Operation = null, string? Current = null);

/// <summary>An ACL entry. Values are spelled as in Kafka's ACL tool.</summary>
internal sealed record AclBody(
    string ResourceType, string ResourceName, string PatternType, string Principal, string Host, string Operation,
    string Permission);

internal sealed record AclBatchBody(IReadOnlyList<AclBody> Data);

/// <summary>A record to be produced.</summary>
internal sealed record ProduceBody(
    int? PartitionId = null, IReadOnlyList<ProduceHeaderBody>? Headers = null, ProduceDataBody? Key = null,
    ProduceDataBody? Value = null, DateTimeOffset? Timestamp = null);

/// <param name="Value">In base64; null for none.</param>
internal sealed record ProduceHeaderBody(string Name, string? Value = null);

/// <summary>A key or value. The fields after the data name a schema, as a <see cref="Registry.SchemaChoice"/> does.
/// </summary>
/// <param name="Type">BINARY (base64), STRING, JSON or a <see cref="Operations.PlainFormat"/> for plain data; else
/// none, AVRO, JSONSCHEMA or PROTOBUF.</param>
internal sealed record ProduceDataBody(
    string? Type = null, JsonElement? Data = null, int? SchemaId = null, string? Subject = null,
    string? SubjectNameStrategy = null, int? SchemaVersion = null, string? Schema = null,
    string? ProtobufMessage = null)
{
    internal bool NamesSchema =>
        (SchemaId ?? SchemaVersion) is not null
        || (Subject ?? SubjectNameStrategy ?? Schema ?? ProtobufMessage) is not null;

    /// <summary>Turns 0 and empty texts into null. Some serializers send them for the fields that are not set.
    /// </summary>
    internal ProduceDataBody WithoutBlanks() => this with
    {
        SchemaId = SchemaId is 0 ? null : SchemaId,
        SchemaVersion = SchemaVersion is 0 ? null : SchemaVersion,
        Subject = Subject is "" ? null : Subject,
        SubjectNameStrategy = SubjectNameStrategy is "" ? null : SubjectNameStrategy,
        Schema = Schema is "" ? null : Schema,
        ProtobufMessage = ProtobufMessage is "" ? null : ProtobufMessage,
    };
}

internal sealed record ProduceBatchBody(IReadOnlyList<ProduceBatchEntryBody> Entries);

internal sealed record ProduceBatchEntryBody(
    string Id, int? PartitionId = null, IReadOnlyList<ProduceHeaderBody>? Headers = null, ProduceDataBody? Key = null,
    ProduceDataBody? Value = null, DateTimeOffset? Timestamp = null)
{
    internal ProduceBody Record => new(PartitionId, Headers, Key, Value, Timestamp);
}

/// <summary>The result of producing one record.</summary>
/// <param name="ErrorCode">200 if the record was written or passed a dry run.</param>
/// <param name="Offset">Null in a dry run.</param>
internal sealed record RecordResult(
    int ErrorCode, string? Message, string? ClusterId, string? TopicName, int? PartitionId, long? Offset,
    DateTimeOffset? Timestamp, ProducedDataResult? Key, ProducedDataResult? Value);

/// <summary>A key or value as it was stored. Only one with a schema has the optional fields.</summary>
internal sealed record ProducedDataResult(string Type, int Size)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Subject { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SchemaId { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SchemaVersion { get; init; }
}

internal sealed record ProduceBatchResult(
    IReadOnlyList<ProduceBatchSuccess> Successes, IReadOnlyList<ProduceBatchFailure> Failures);

internal sealed record ProduceBatchSuccess(
    string Id, string ClusterId, string TopicName, int PartitionId, long? Offset, DateTimeOffset? Timestamp,
    ProducedDataResult? Key, ProducedDataResult? Value);

internal sealed record ProduceBatchFailure(string Id, int ErrorCode, string Message);
