using System.Text.Json;

namespace KRaftSharp.Server.Admin.Json;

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
internal sealed record AlterConfigBody(string Name, string? Value = null, string? Operation = null);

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

/// <param name="Type">BINARY (base64), STRING or JSON.</param>
/// <param name="SchemaId">The schema that encodes the data, if no type is given.</param>
internal sealed record ProduceDataBody(string? Type = null, JsonElement? Data = null, int? SchemaId = null);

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

internal sealed record ProducedDataResult(string Type, int Size);

internal sealed record ProduceBatchResult(
    IReadOnlyList<ProduceBatchSuccess> Successes, IReadOnlyList<ProduceBatchFailure> Failures);

internal sealed record ProduceBatchSuccess(
    string Id, string ClusterId, string TopicName, int PartitionId, long? Offset, DateTimeOffset? Timestamp,
    ProducedDataResult? Key, ProducedDataResult? Value);

internal sealed record ProduceBatchFailure(string Id, int ErrorCode, string Message);
