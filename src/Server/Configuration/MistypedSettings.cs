using KRaftSharp.Broker.Config;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Configuration;

/// <summary>Refuses a config in which a name is nearly that of a setting which the user has not set, or
/// contradicts a setting that protects records or access.</summary>
internal static class MistypedSettings
{
    private const string ClientAuth = "ssl.client.auth";

    /// <param name="defaults">The keys of the config that the user has not written.</param>
    /// <exception cref="NodeConfigException">The message lists each such name. It has no value, because that can be a
    /// secret.</exception>
    public static void Check(NodeConfig config, IReadOnlyCollection<string> defaults)
    {
        string[] mistakes =
        [
            .. from name in config.UnknownKeys.Concat(config.Properties.Keys)
               let meant = NearSettings.Of(name).Union(ClientAuthNear(config, name))
                   .Union(EncryptionNear(config, name)).ToList()
               where meant.Count > 0
                   && meant.Except(defaults).Where(config.IsSet).All(setting => Contradicts(config, name, setting))
               select $"{name} is not a setting, so it would have no effect. Write {string.Join(" or ", meant)} "
                   + "instead, or remove it.",
        ];
        if (mistakes.Length > 0)
        {
            throw new NodeConfigException(string.Join(' ', mistakes));
        }
    }

    // Kafka's sample file has log.retention.hours=168, and people add their own lines below it.
    private static bool Contradicts(NodeConfig config, string name, string setting) => NearSettings.Protects(setting)
        && !config.Properties[setting].Equals(
            config.UnknownValues.GetValueOrDefault(name) ?? config.Properties[name],
            StringComparison.OrdinalIgnoreCase);

    // No table declares the keys of the object store. Without this one, segments are uploaded in the clear.
    private static string[] EncryptionNear(NodeConfig config, string name)
    {
        string key = TieringKeys.StorePrefix(config.Properties) + "encryption.enabled";
        return NearSettings.IsNear(name, key) ? [key] : [];
    }

    // Nodes share files, so a key for a listener that this node lacks is usual. But if the listener's name in
    // listener.name.clients.ssl.client.auth is mistyped, that listener asks for no certificate.
    private static IEnumerable<string> ClientAuthNear(NodeConfig config, string name) =>
        from listener in ListenerConfig.UsedBy(config)
        where listener.UsesTls && NearSettings.IsNear(name, listener.Prefix + ClientAuth) && !listener.HasLogins
        where !config.SecurityProtocols.Keys.Any(other => name == GivenKeys.PrefixOf(other) + ClientAuth)
        select listener.Prefix + ClientAuth;
}
