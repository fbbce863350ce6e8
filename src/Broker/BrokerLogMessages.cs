using System.Net;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker;

/// <summary>Log messages of the listeners, the node and its handlers. Event ids 4000 to 4299 are never
/// reused.</summary>
internal static partial class BrokerLogMessages
{
    /// <summary>True for the log messages that can come in floods. A restart repeats some for each partition: the
    /// report of a recovered log, and the changes of role and ISR. Little is lost without those, because damage has
    /// warnings of its own, and the metadata log records the changes. The others are the decisions of the authorizer
    /// and failed HTTP logins, which clients can repeat at will.</summary>
    public static bool IsRoutine(EventId id) => id.Id is 4047 or (>= 4300 and <= 4303) or 4089 or 4700;

    [LoggerMessage(4000, LogLevel.Information, "{Listener}: listening on {Address}:{Port}")]
    public static partial void Listening(ILogger logger, string listener, IPAddress address, int port);

    [LoggerMessage(4002, LogLevel.Warning,
        "{Listener}: rejected a connection from {Address}: connection limit reached. Check max.connections.per.ip, "
        + "max.connections and ulimit -n")]
    public static partial void TooManyConnections(ILogger logger, string listener, IPAddress address);

    [LoggerMessage(4003, LogLevel.Debug, "connection {Connection} from {Client} failed: {Reason}")]
    public static partial void ConnectionFailed(ILogger logger, long connection, string client, string reason);

    [LoggerMessage(4004, LogLevel.Debug,
        "closed connection {Connection} from {Client}: idle for longer than connections.max.idle.ms")]
    public static partial void ConnectionIdle(ILogger logger, long connection, string client);

    /// <summary>True for the warnings that a wrong client or a probe causes again with each of its tries.</summary>
    public static bool IsRepeatedByClients(EventId id) => id.Id is >= 4005 and <= 4009;

    [LoggerMessage(4005, LogLevel.Warning,
        "closed the connection from {Client} on {Listener}: invalid request size {Length} bytes (limit {Limit}). "
        + "Check socket.request.max.bytes, and that the client uses the Kafka protocol without TLS")]
    public static partial void FrameLengthRejected(
        ILogger logger, string client, string listener, int length, int limit);

    [LoggerMessage(4006, LogLevel.Warning,
        "closed the connection from {Client} on {Listener}: a request of {Length} bytes is too short for a header")]
    public static partial void FrameTooShort(ILogger logger, string client, string listener, int length);

    [LoggerMessage(4007, LogLevel.Warning,
        "closed the connection from {Client} on {Listener}: API {Key} version {Version} is not supported on this "
        + "listener. Check the port that the client uses")]
    public static partial void UnknownApi(ILogger logger, string client, string listener, short key, short version);

    [LoggerMessage(4008, LogLevel.Warning,
        "closed the connection from {Client} on {Listener}: {Api} version {Version} is not supported. Check the "
        + "version of the client '{ClientId}'")]
    public static partial void UnsupportedVersion(
        ILogger logger, string client, string listener, ApiKey api, short version, string clientId);

    [LoggerMessage(4009, LogLevel.Warning,
        "closed the connection from {Client} on {Listener}: malformed {Api} request, version {Version} "
        + "({Error} at byte {Position})")]
    public static partial void FrameMalformed(
        ILogger logger, string client, string listener, ApiKey api, short version, WireErrorKind error, int position);

    [LoggerMessage(4010, LogLevel.Error, "{Api} request, version {Version}, failed with an internal error")]
    public static partial void HandlerFailed(ILogger logger, ApiKey api, short version, Exception error);

    [LoggerMessage(4015, LogLevel.Warning,
        "{Listener}: closed the connection from {Client}:{Port}: {Reason}. Check the client, or give the node more "
        + "memory")]
    public static partial void ClosedForMemory(ILogger logger, string listener, string client, int port, string reason);

    [LoggerMessage(4016, LogLevel.Error, "{Listener}: closed the connection from {Client}: sending a response failed")]
    public static partial void SendFailed(ILogger logger, string listener, string client, Exception error);

    [LoggerMessage(4020, LogLevel.Debug, "{Purpose}: connected to {Host}:{Port}")]
    public static partial void Connected(ILogger logger, string purpose, string host, int port);

    [LoggerMessage(4023, LogLevel.Information,
        "{Purpose}: {Host}:{Port} cannot take the request {Api}, which is usual for an older Kafka. {Reason}")]
    public static partial void RequestUnsupported(
        ILogger logger, string purpose, string host, int port, ApiKey api, string reason);

    [LoggerMessage(4022, LogLevel.Debug, "{Purpose}: connection to {Host}:{Port} failed ({Status}): {Reason}")]
    public static partial void ChannelFailed(
        ILogger logger, string purpose, string host, int port, RpcStatus status, string reason);

    [LoggerMessage(4030, LogLevel.Information,
        "node {Node} responds again after {SilenceMs} ms. If it was neither stopped nor in a network partition, "
        + "consider raising kraftsharp.silence.timeout.ms")]
    public static partial void SilenceEnded(ILogger logger, int node, long silenceMs);

    [LoggerMessage(4040, LogLevel.Debug, "broker {Broker} is registered with epoch {Epoch}")]
    public static partial void Registered(ILogger logger, int broker, long epoch);

    [LoggerMessage(4041, LogLevel.Information, "broker {Broker}, epoch {Epoch}, is unfenced")]
    public static partial void Unfenced(ILogger logger, int broker, long epoch);

    [LoggerMessage(4042, LogLevel.Warning,
        "broker {Broker}, epoch {Epoch}, was fenced. It requests unfencing unless an operator fenced it")]
    public static partial void Fenced(ILogger logger, int broker, long epoch);

    [LoggerMessage(4044, LogLevel.Warning,
        "broker {Broker}: the controller no longer accepts broker epoch {Epoch}. Registering again")]
    public static partial void RegistrationLost(ILogger logger, int broker, long epoch);

    [LoggerMessage(4047, LogLevel.Information, "node {Node}: {Text}")]
    public static partial void LogReport(ILogger logger, int node, string text);

    [LoggerMessage(4048, LogLevel.Information,
        "{Partition}: compacted up to {EndOffset}, {BytesRead} bytes into {BytesWritten} in {DurationMs} ms")]
    public static partial void LogCleaned(
        ILogger logger, TopicPartition partition, long endOffset, long bytesRead, long bytesWritten, long durationMs);

    [LoggerMessage(4050, LogLevel.Error,
        "node {Node}: log directory {Path} failed: its replicas are offline. Repair the disk and restart the node")]
    public static partial void DirectoryFailed(ILogger logger, int node, string path, Exception error);

    [LoggerMessage(4051, LogLevel.Information,
        "client {Instance} ({ClientId}, {Software}) pushed {Bytes} bytes of metrics, {Codec}; terminating: {IsLast}")]
    public static partial void TelemetryPushed(
        ILogger logger, Uuid instance, string clientId, string software, int bytes, string codec, bool isLast);

    [LoggerMessage(4052, LogLevel.Information,
        "{Listener}: {Address} exceeded its connection_creation_rate quota; closing the connection in {AfterMs} ms")]
    public static partial void ConnectionRateExceeded(ILogger logger, string listener, IPAddress address, long afterMs);

    [LoggerMessage(4053, LogLevel.Debug,
        "{Listener}: max.connection.creation.rate exceeded; delaying the next connection by {WaitMs} ms")]
    public static partial void AcceptThrottled(ILogger logger, string listener, long waitMs);

    [LoggerMessage(4054, LogLevel.Information,
        "closed connection {Connection} from {Host}: max.connections is reached and a broker needs a connection")]
    public static partial void ConnectionEvicted(ILogger logger, long connection, string host);

    [LoggerMessage(4061, LogLevel.Information, "node {Node}: Kafka Server started")]
    public static partial void ServerStarted(ILogger logger, int node);

    [LoggerMessage(4067, LogLevel.Warning, "node {Node}: logger {Logger} now has level {Level}")]
    public static partial void LogLevelChanged(ILogger log, int node, string logger, string level);

    [LoggerMessage(4062, LogLevel.Information, "node {Node}: {Signal}: shutting down")]
    public static partial void ServerStopping(ILogger logger, int node, string signal);

    [LoggerMessage(4170, LogLevel.Information, "{Partition}: deleted the {Kind} {First} to {Last} because of {Reason}")]
    public static partial void RetentionDeleted(
        ILogger logger, TopicPartition partition, string kind, long first, long last, string reason);

    [LoggerMessage(4063, LogLevel.Information, "node {Node}: shut down")]
    public static partial void ServerStopped(ILogger logger, int node);

    [LoggerMessage(4064, LogLevel.Critical, "cannot start: {Reason}")]
    public static partial void StartFailed(ILogger logger, string reason);

    [LoggerMessage(4065, LogLevel.Critical, "node {Node} stops after a fatal error: {Kind}")]
    public static partial void FatalError(ILogger logger, int node, string kind, Exception error);

    [LoggerMessage(4066, LogLevel.Critical, "node {Node} is exiting: {Reason}")]
    public static partial void ServerExiting(ILogger logger, int node, string reason);
}
