using System.Collections.Immutable;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Config;

/// <summary>Resolves config provider variables in dynamic broker configs (KIP-421).</summary>
/// <remarks>A value such as ${file:/etc/secrets:password} stands in the metadata as it was written, and each node reads
/// the file itself. A client that may alter configs chooses these files and variables, so no response may contain their
/// text.</remarks>
/// <param name="newSources">Creates the access to the files and variables that the providers read. If it is null,
/// variables stay unresolved.</param>
internal sealed class DynamicVariables(NodeConfig config, Func<IConfigSources>? newSources)
{
    public static string[] KeysIn(IReadOnlyDictionary<string, string> written) =>
        [.. written.Keys.Where(key => ConfigVariables.ContainsVariable(written[key]))];

    /// <summary>Returns the configs as a description of this broker shows them: also with the stored values that the
    /// broker could not apply, because an operator must see those to correct them.</summary>
    public static ConfigsImage WithAllStored(ConfigsImage configs, int nodeId)
    {
        ConfigResource own = ConfigResource.Broker(nodeId);
        ImmutableSortedDictionary<string, string> written = configs.Written(own);
        string[] variables = KeysIn(written);
        return configs.With(own, new ConfigSet(written)
        {
            Resolved = written.SetItems(configs.For(own).Where(entry => variables.Contains(entry.Key))),
        });
    }

    /// <summary>Returns the entry as clients may see it: with variables in place of the text behind them.</summary>
    public static ConfigEntry Masked(ConfigEntry entry, ConfigsImage configs, int nodeId)
    {
        if (!entry.Synonyms.Any(
            static one => one.Source is ConfigSource.DynamicBroker or ConfigSource.DynamicDefaultBroker))
        {
            return entry;
        }

        List<SourcedValue> written = [];
        string? value = entry.Value;
        foreach (SourcedValue one in entry.Synonyms)
        {
            string? text = one.Source switch
            {
                ConfigSource.DynamicBroker => configs.Written(ConfigResource.Broker(nodeId))[one.Name],
                ConfigSource.DynamicDefaultBroker => configs.Written(ConfigResource.DefaultBroker)[one.Name],
                _ => one.Value,
            };
            written.Add(one with { Value = text });
            if (text != one.Value && (one.Name, one.Source) == (entry.Name, entry.Source) && IsFreeText(one.Name))
            {
                value = text;
            }
        }

        return entry with { Value = value, Synonyms = written };
    }

    /// <summary>Resolves the configs of a resource, and validates the result. Returns the error or null.</summary>
    public string? Resolve(
        ConfigResource resource, ConfigsImage configs, ref ImmutableSortedDictionary<string, string> values,
        Func<IReadOnlyDictionary<string, string>, string?> validate)
    {
        ImmutableSortedDictionary<string, string> written = values;
        string[] keys = KeysIn(written);
        if (newSources is not null && (keys.Length > 0 || written.Keys.Any(ConfigVariables.IsProviderKey)))
        {
            IEnumerable<KeyValuePair<string, string>> inherited = configs.Written(ConfigResource.DefaultBroker)
                .Where(entry => !resource.IsDefault && ConfigVariables.IsProviderKey(entry.Key));
            try
            {
                var resolved = ConfigVariables.Resolve(inherited.Concat(written), newSources(), config.Providers);
                keys = [.. keys.Where(key => resolved[key] != written[key])];
                values = written.SetItems(keys.Select(key => KeyValuePair.Create(key, resolved[key])));
            }
            catch (ConfigProviderException failure)
            {
                return failure.Message;
            }
        }

        string? error = validate(values);
        return error is null || keys.Length == 0 || error == validate(written.RemoveRange(keys))
            ? error
            : $"The configuration is invalid with the values that providers give for [{string.Join(", ", keys)}]. "
                + "Check these values on the node: messages do not show them.";
    }

    // True if a key can hold any text, so that its resolved value could reveal the contents of a file. That excludes
    // the defaults for topic configs, whose text values come from fixed sets.
    private static bool IsFreeText(string name) =>
        BrokerConfigs.FindDynamic(name)?.Type is null or ConfigType.String or ConfigType.List or ConfigType.Class
        && !TopicConfigs.All.All.Any(key => key.Synonyms.Any(synonym => synonym.Name == name));
}
