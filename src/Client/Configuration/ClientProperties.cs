using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Configuration;

/// <summary>Reads the properties that all clients share.</summary>
internal static class ClientProperties
{
    /// <summary>Returns the options with the shared properties applied.</summary>
    /// <exception cref="KafkaConfigException">A value is invalid, or <c>bootstrap.servers</c> is missing.</exception>
    public static T Read<T>(PropertyReader reader, T options)
        where T : ClientOptions
    {
        string servers = reader.Text("bootstrap.servers") ?? throw new KafkaConfigException(
            "Missing required configuration \"bootstrap.servers\" which has no default value.");
        return SecurityProperties.Read(reader, options) with
        {
            BootstrapServers = servers,
            ConfiguredBootstrapTimeout = reader.Has("bootstrap.resolve.timeout.ms")
                ? reader.LongMs("bootstrap.resolve.timeout.ms", options.BootstrapTimeout)
                : options.ConfiguredBootstrapTimeout,
            ConnectionsMaxIdle = reader.LongMs("connections.max.idle.ms", options.ConnectionsMaxIdle, int.MinValue),
            ClientId = reader.Text("client.id") ?? options.ClientId,
            RequestTimeout = reader.IntMs("request.timeout.ms", options.RequestTimeout),
            ConnectTimeout = reader.LongMs("socket.connection.setup.timeout.ms", options.ConnectTimeout),
            ConnectTimeoutMax = reader.LongMs("socket.connection.setup.timeout.max.ms", options.ConnectTimeoutMax),
            ReconnectBackoff = reader.LongMs("reconnect.backoff.ms", options.ReconnectBackoff),
            ReconnectBackoffMax = reader.LongMs("reconnect.backoff.max.ms", options.ReconnectBackoffMax),
            RetryBackoff = reader.LongMs("retry.backoff.ms", options.RetryBackoff),
            RetryBackoffMax = reader.LongMs("retry.backoff.max.ms", options.RetryBackoffMax),
            MetadataMaxAge = reader.LongMs("metadata.max.age.ms", options.MetadataMaxAge),
            SendBufferBytes = reader.Int("send.buffer.bytes", options.SendBufferBytes, min: -1),
            ReceiveBufferBytes = reader.Int("receive.buffer.bytes", options.ReceiveBufferBytes, min: -1),
        };
    }

    /// <summary>Validates the ignored keys, and logs a warning for each ignored or unknown key.</summary>
    public static void Finish(PropertyReader reader, IReadOnlyList<IgnoredClientKey> own, ClientOptions options)
    {
        ILogger logger = options.Loggers.CreateLogger(ClientLogMessages.Category);
        HashSet<string> unread = [.. reader.UnreadKeys];
        foreach (IgnoredClientKey key in IgnoredClientKeys.Common.Concat(own)
            .Where(one => one.Reason != IgnoredClientKeys.NoTokenEndpoint || unread.Contains(one.Key)))
        {
            // The behaviour of Kafka's own OAuth handler, and of AWS's handlers, is built in.
            if (reader.Text(key.Key)?.EndsWith(".OAuthBearerLoginCallbackHandler", StringComparison.Ordinal) == false
                && !(options.Sasl is { IsIam: true } && IamLogin.IsHandler(reader.Text(key.Key))))
            {
                Check(reader, key);
                ClientLogMessages.KeyIgnored(logger, key.Key, key.Reason);
            }
        }

        if (reader.Text(SecurityProperties.CipherSuites) is { Length: > 0 } && options.Tls.CipherSuites is null)
        {
            ClientLogMessages.KeyIgnored(
                logger, SecurityProperties.CipherSuites, "it needs IANA names (TLS_...), and Linux or macOS");
        }

        foreach (string key in reader.UnreadKeys)
        {
            if (key.StartsWith(IgnoredClientKeys.OAuthPrefix, StringComparison.Ordinal))
            {
                ClientLogMessages.KeyIgnored(logger, key, IgnoredClientKeys.OAuthReason);
            }
            else if (LibrdkafkaKeys.Advice(key) is { } advice)
            {
                ClientLogMessages.KeyIgnored(logger, key, advice);
            }
            else
            {
                ClientLogMessages.UnknownKey(logger, key);
            }
        }
    }

    private static void Check(PropertyReader reader, IgnoredClientKey key)
    {
        switch (key.Kind)
        {
            case IgnoredClientKeyKind.Bool:
                reader.Bool(key.Key, defaultValue: false);
                break;
            case IgnoredClientKeyKind.Int:
                reader.Int(key.Key, defaultValue: 0);
                break;
            case IgnoredClientKeyKind.Long:
                reader.Long(key.Key, defaultValue: 0);
                break;
            case IgnoredClientKeyKind.Double:
                reader.Double(key.Key, defaultValue: 0);
                break;
            default:
                reader.Text(key.Key);
                break;
        }
    }
}
