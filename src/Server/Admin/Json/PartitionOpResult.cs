namespace KRaftSharp.Server.Admin.Json;

/// <summary>The result of a change to one partition.</summary>
/// <param name="ErrorCode">0 on success, otherwise the <c>error_code</c> of the matching HTTP error.</param>
/// <param name="Error">Kafka's name of the error, or null on success.</param>
public sealed record PartitionOpResult(string Topic, int Partition, int ErrorCode, string? Error, string? Message);
