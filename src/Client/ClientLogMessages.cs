using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client;

/// <summary>The log messages of the producer and of the parts that all clients share.</summary>
internal static partial class ClientLogMessages
{
    public const string Category = "KRaftSharp.Client";
    public const string NetworkCategory = "KRaftSharp.Client.Network";
    public const string MetadataCategory = "KRaftSharp.Client.Metadata";
    public const string ProducerCategory = "KRaftSharp.Client.Producer";
    public const string ConsumerCategory = "KRaftSharp.Client.Consumer";

    [LoggerMessage(1, LogLevel.Warning, "The configuration {Key} has no effect in this client: {Reason}")]
    public static partial void KeyIgnored(ILogger logger, string key, string reason);

    [LoggerMessage(2, LogLevel.Warning, "The configuration {Key} is not known")]
    public static partial void UnknownKey(ILogger logger, string key);

    [LoggerMessage(10, LogLevel.Debug, "Connected to {Address}")]
    public static partial void Connected(ILogger logger, BrokerAddress address);

    [LoggerMessage(11, LogLevel.Warning, "Connection to {Address} failed (attempt {Attempt}): {Reason}")]
    public static partial void ConnectFailed(ILogger logger, BrokerAddress address, int attempt, string reason);

    [LoggerMessage(12, LogLevel.Information, "Connection to {Address} closed with {Requests} requests in flight: "
        + "{Reason}")]
    public static partial void ConnectionEnded(ILogger logger, BrokerAddress address, int requests, string reason);

    [LoggerMessage(13, LogLevel.Warning, "Request to {Address} timed out ({Api}); closing the connection. "
        + "Check the broker and the network, or raise request.timeout.ms")]
    public static partial void RequestTimedOut(ILogger logger, BrokerAddress address, ApiKey api);

    [LoggerMessage(20, LogLevel.Information, "Cluster {ClusterId} has {Brokers} brokers")]
    public static partial void ClusterFound(ILogger logger, string? clusterId, int brokers);

    [LoggerMessage(21, LogLevel.Debug, "Metadata refresh failed: {Reason}")]
    public static partial void RefreshFailed(ILogger logger, string reason);

    [LoggerMessage(22, LogLevel.Warning, "The client has moved from cluster {OldClusterId} to cluster {ClusterId}. "
        + "Unless this is a failover, check that bootstrap.servers names the brokers of only one cluster")]
    public static partial void ClusterChanged(ILogger logger, string oldClusterId, string clusterId);

    [LoggerMessage(30, LogLevel.Debug, "Batch of {Records} records for {Partition} is retried (attempt {Attempt} "
        + "failed with {Error}: {Reason})")]
    public static partial void BatchRetried(
        ILogger logger, int records, TopicPartition partition, int attempt, ErrorCode error, string? reason);

    [LoggerMessage(31, LogLevel.Warning, "Batch of {Records} records for {Partition} failed: {Error}: {Reason}")]
    public static partial void BatchFailed(
        ILogger logger, int records, TopicPartition partition, ErrorCode error, string reason);

    [LoggerMessage(32, LogLevel.Error, "Delivery callback for {Partition} threw; other callbacks still run")]
    public static partial void CallbackThrew(ILogger logger, TopicPartition partition, Exception mistake);

    [LoggerMessage(33, LogLevel.Error, "Interceptor {Interceptor} threw; the record is not affected")]
    public static partial void InterceptorThrew(ILogger logger, Type interceptor, Exception mistake);

    [LoggerMessage(34, LogLevel.Information, "Obtained producer id {ProducerId}, epoch {Epoch}")]
    public static partial void IdentityObtained(ILogger logger, long producerId, short epoch);

    [LoggerMessage(70, LogLevel.Warning, "The client keeps trying {Reason}")]
    public static partial void Waiting(ILogger logger, string reason);

    [LoggerMessage(71, LogLevel.Warning, "{Warning}")]
    public static partial void RiskySetting(ILogger logger, string warning);
}
