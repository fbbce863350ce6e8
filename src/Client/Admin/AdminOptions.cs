using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Admin;

/// <summary>The options of an admin client.</summary>
public sealed record AdminOptions : ClientOptions
{
    public AdminOptions() => ConnectionsMaxIdle = TimeSpan.FromMinutes(5);

    /// <summary>True when the bootstrap addresses are those of controllers (KIP-919).</summary>
    internal bool UsesControllers { get; init; }

    /// <summary>Set by the CLI, whose user wants to see the cause of an outage at once instead of waiting for the
    /// timeout.</summary>
    internal OutageOptions? Outages { get; init; }

    /// <summary>Creates options from Kafka's admin client properties, like
    /// <c>ProducerOptions.FromProperties</c>.</summary>
    /// <exception cref="KafkaConfigException">A value is invalid, or <c>bootstrap.servers</c> is missing.</exception>
    public static AdminOptions FromProperties(
        IEnumerable<KeyValuePair<string, string>> properties, ILoggerFactory? loggers = null)
    {
        PropertyReader reader = new(properties);
        AdminOptions options = ClientProperties.Read(
            reader, new AdminOptions { Loggers = loggers ?? NullLoggerFactory.Instance });
        options = options with
        {
            ConfiguredApiTimeout = reader.Has("default.api.timeout.ms")
                ? reader.IntMs("default.api.timeout.ms", options.ApiTimeout)
                : options.ConfiguredApiTimeout,
        };
        ClientProperties.Finish(reader, IgnoredClientKeys.Admin, options);
        options.Validate();
        return options;
    }
}
