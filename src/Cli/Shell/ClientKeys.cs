using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli;

/// <summary>The keys that belong to producers or to consumers. One <c>--command-config</c> serves all commands, so
/// <c>topics list</c> must not warn of its <c>acks</c>.</summary>
/// <remarks>
/// The sets are built by letting each kind of client read a minimal config, and recording the keys that it asks for. So
/// a new key of a client needs no entry here.
/// </remarks>
internal static class ClientKeys
{
    private const string Servers = "localhost:9092";

    private static readonly HashSet<string> Common =
    [
        .. KeysOf(reader => ClientProperties.Read(reader, new AdminOptions { BootstrapServers = Servers })),
        .. IgnoredClientKeys.Common.Select(one => one.Key),
        SecurityProperties.CipherSuites,
    ];

    private static readonly HashSet<string> Producer =
        [.. KeysOf(reader => ProducerProperties.Read(reader, new() { BootstrapServers = Servers })), "partitioner"];

    private static readonly HashSet<string> Consumer =
        [.. KeysOf(reader => ConsumerProperties.Read(reader, new() { BootstrapServers = Servers }))];

    /// <summary>True if the key is meant for another kind of client than the one with these options.</summary>
    public static bool IsForAnother<T>(string key)
        where T : ClientOptions
    {
        bool isProducer = typeof(T) == typeof(ProducerOptions);
        bool isAdmin = typeof(T) == typeof(AdminOptions);
        return !Common.Contains(key)
            && ((!isProducer && Producer.Contains(key))
                || ((isProducer || isAdmin) && Consumer.Contains(key))
                || (!isAdmin && IgnoredClientKeys.Admin.Any(one => one.Key == key)));
    }

    private static IEnumerable<string> KeysOf(Action<PropertyReader> read)
    {
        PropertyReader reader = new([new("bootstrap.servers", Servers)]);
        read(reader);
        return reader.ReadKeys.Concat(
            LibrdkafkaKeys.Aliases.Where(alias => reader.ReadKeys.Contains(alias.Key)).Select(alias => alias.Value));
    }
}
