using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client;

/// <summary>The options that all clients share. Each summary names Kafka's config key.</summary>
public record ClientOptions
{
    private const string DefaultClientId = "kraftsharp";

    private static readonly string ProcessId = $"{DefaultClientId}@{Environment.MachineName}-{Environment.ProcessId}";

    /// <summary><c>bootstrap.servers</c>: host:port pairs, separated by commas; a few of the brokers suffice.
    /// Default: 127.0.0.1:9092.</summary>
    public string BootstrapServers { get; init; } = "127.0.0.1:9092";

    /// <summary><c>bootstrap.resolve.timeout.ms</c>: the time for which a client that has never reached its cluster
    /// retries connection errors before calls fail with them. Raise it if the client may start before the cluster.
    /// Default: 250 ms, but a refused connection is retried until the timeout of the call if that is set.</summary>
    public TimeSpan BootstrapTimeout
    {
        get => ConfiguredBootstrapTimeout ?? TimeSpan.FromMilliseconds(250);
        init => ConfiguredBootstrapTimeout = value;
    }

    internal TimeSpan? ConfiguredBootstrapTimeout { get; init; }

    /// <summary><c>connections.max.idle.ms</c>: the time after which an unused connection is closed; zero or less for
    /// never. Default: 9 minutes, 5 in <c>AdminOptions</c>.</summary>
    public TimeSpan ConnectionsMaxIdle { get; init; } = TimeSpan.FromMinutes(9);

    /// <summary><c>client.id</c>: names this client in the brokers' logs, metrics and quotas.
    /// Default: kraftsharp.</summary>
    public string ClientId { get; init; } = DefaultClientId;

    /// <summary><c>request.timeout.ms</c>: the wait for a response before the connection is closed. Default: 30
    /// s.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary><c>socket.connection.setup.timeout.ms</c>: the initial connect timeout. It doubles after each failure.
    /// Default: 10 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary><c>socket.connection.setup.timeout.max.ms</c>: the maximum connect timeout. Default: 30 s.</summary>
    public TimeSpan ConnectTimeoutMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary><c>send.buffer.bytes</c>: the socket's send buffer size. Default: -1, sized by the system.</summary>
    public int SendBufferBytes { get; init; } = -1;

    /// <summary><c>receive.buffer.bytes</c>: the socket's receive buffer size. Default: -1, sized by the
    /// system.</summary>
    public int ReceiveBufferBytes { get; init; } = -1;

    /// <summary><c>reconnect.backoff.ms</c>: the initial reconnect backoff. It doubles after each failure. Default: 50
    /// ms.</summary>
    public TimeSpan ReconnectBackoff { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary><c>reconnect.backoff.max.ms</c>: the maximum reconnect backoff. Default: 1 s.</summary>
    public TimeSpan ReconnectBackoffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>retry.backoff.ms</c>: the initial backoff of a failed request. It doubles after each failure.
    /// Default: 100 ms.</summary>
    public TimeSpan RetryBackoff { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary><c>retry.backoff.max.ms</c>: the maximum retry backoff. Default: 1 s.</summary>
    public TimeSpan RetryBackoffMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>metadata.max.age.ms</c>: the interval of periodic metadata refreshes. Default: 5 minutes.</summary>
    public TimeSpan MetadataMaxAge { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary><c>default.api.timeout.ms</c>: the timeout of admin and consumer calls. Default: 60 s.</summary>
    public TimeSpan ApiTimeout
    {
        get => ConfiguredApiTimeout ?? TimeSpan.FromSeconds(60);
        init => ConfiguredApiTimeout = value;
    }

    internal TimeSpan? ConfiguredApiTimeout { get; init; }

    /// <summary>The maximum response size. A larger response closes the connection before memory is allocated. Default:
    /// 128 MiB.</summary>
    public int MaxResponseBytes { get; init; } = 128 * 1024 * 1024;

    /// <summary><c>security.protocol</c>. Default: plaintext.</summary>
    public SecurityProtocol SecurityProtocol { get; init; } = SecurityProtocol.Plaintext;

    /// <summary>The TLS options, for <see cref="SecurityProtocol.Ssl"/> and
    /// <see cref="SecurityProtocol.SaslSsl"/>. Default: the system's trust store, no client certificate.</summary>
    public TlsOptions Tls { get; init; } = new();

    /// <summary>The SASL options, required for <see cref="SecurityProtocol.SaslPlaintext"/> and
    /// <see cref="SecurityProtocol.SaslSsl"/>.</summary>
    public SaslOptions? Sasl { get; init; }

    /// <summary>The logger factory for connections, metadata, retries and failures. Default: no logging.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    internal IClientObserver? Observer { get; init; }

    /// <summary>The <c>messaging.client.id</c> of spans and metrics, which must tell the instances of a service apart.
    /// Brokers still get <see cref="ClientId"/>, because quotas name it.</summary>
    internal string TelemetryId => ClientId == DefaultClientId ? ProcessId : ClientId;

    /// <exception cref="KafkaConfigException">An address does not have the form host:port.</exception>
    internal IReadOnlyList<BrokerAddress> ParseBootstrap()
    {
        if (BootstrapServers.Trim().Length == 0)
        {
            throw new KafkaConfigException(
                "Configuration 'bootstrap.servers' must not be empty. Valid values include: any non-empty value");
        }

        string[] parts = BootstrapServers.Split(',', StringSplitOptions.TrimEntries);
        if (parts.Contains(""))
        {
            throw new KafkaConfigException("Configuration 'bootstrap.servers' values must not be empty.");
        }

        return [.. parts.Select(Parse)];
    }

    /// <summary>The time from the start of a call to its deadline.</summary>
    internal virtual TimeSpan CallTimeout => ApiTimeout;

    internal virtual bool HasConfiguredCallTimeout => ConfiguredApiTimeout is not null;

    internal bool UsesTls => SecurityProtocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl;

    internal bool UsesSasl => SecurityProtocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl;

    /// <summary>Validates the shared options. Derived types add their own checks.</summary>
    /// <exception cref="KafkaConfigException">A setting is out of range, or two contradict each other.</exception>
    internal virtual void Validate()
    {
        ParseBootstrap();
        RequireTime("bootstrap.resolve.timeout.ms", BootstrapTimeout);
        RequireTime("request.timeout.ms", RequestTimeout);
        RequireTime("socket.connection.setup.timeout.ms", ConnectTimeout);
        RequireTime("socket.connection.setup.timeout.max.ms", ConnectTimeoutMax);
        RequireTime("reconnect.backoff.ms", ReconnectBackoff);
        RequireTime("reconnect.backoff.max.ms", ReconnectBackoffMax);
        RequireTime("retry.backoff.ms", RetryBackoff);
        RequireTime("retry.backoff.max.ms", RetryBackoffMax);
        RequireTime("metadata.max.age.ms", MetadataMaxAge);
        RequireTime("default.api.timeout.ms", ApiTimeout);
        RequireAtLeast("send.buffer.bytes", SendBufferBytes, -1);
        RequireAtLeast("receive.buffer.bytes", ReceiveBufferBytes, -1);
        RequireAtLeast("MaxResponseBytes", MaxResponseBytes, 1);
        if (UsesSasl)
        {
            (Sasl ?? throw new KafkaConfigException("Sasl must be set for SASL_PLAINTEXT and SASL_SSL.")).Validate();
        }
    }

    /// <summary>Requires a duration from 0 to <see cref="int.MaxValue"/> ms, which a timer can wait for.</summary>
    private protected static void RequireTime(string key, TimeSpan value)
    {
        RequireAtLeast(key, (long)Math.Floor(value.TotalMilliseconds), 0);
        if (value.TotalMilliseconds > int.MaxValue)
        {
            throw new KafkaConfigException(
                key, $"{value.TotalMilliseconds:F0}", $"Value must be no more than {int.MaxValue}{DaysHint(value)}");
        }
    }

    /// <summary>Explains a duration of whole days, which .NET's configuration binder makes of a plain number.</summary>
    private protected static string DaysHint(TimeSpan value) =>
        value.Days > 0 && value.Ticks % TimeSpan.TicksPerDay == 0
            ? $" (in a .NET configuration, {value.Days} means {value.Days} days: write a duration as hh:mm:ss)"
            : "";

    private protected static void RequireAtLeast(string key, long value, long min)
    {
        if (value < min)
        {
            throw new KafkaConfigException(key, $"{value}", $"Value must be at least {min}");
        }
    }

    private static BrokerAddress Parse(string text)
    {
        try
        {
            return BrokerAddress.Parse(text);
        }
        catch (ArgumentException error)
        {
            throw new KafkaConfigException($"{KnownCauses.InvalidUrl}: {text}", error);
        }
    }
}
