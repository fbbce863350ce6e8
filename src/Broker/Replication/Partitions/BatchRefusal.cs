using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The reason why the schema validation of a topic does not accept a batch.</summary>
/// <remarks>It travels with the batch to the partition, which ignores it if the log has that batch already. For
/// example, a batch is written, its response is lost, and somebody turns validation on before the producer's retry.
/// </remarks>
/// <param name="Records">The records that are the cause (KIP-467). Empty if the whole batch is.</param>
internal sealed record BatchRefusal(ErrorCode Error, string Message, IReadOnlyList<RecordError> Records);
