using System.Collections.Immutable;
using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Subscription;

/// <summary>Adds this node's values of the dynamic broker configs to images: with <see cref="DynamicVariables"/>
/// resolved, and without invalid values. Runs on the loader's strand.</summary>
internal sealed partial class VariableResolver(NodeConfig config, DynamicVariables variables, ILogger logger)
{
    private readonly ConfigResource[] _resources = [ConfigResource.DefaultBroker, ConfigResource.Broker(config.NodeId)];
    private ConfigsImage _previous = ConfigsImage.Empty;

    public MetadataImage Resolve(MetadataImage image)
    {
        ConfigsImage configs = image.Configs;
        foreach (ConfigResource resource in _resources)
        {
            if (configs.Resources.GetValueOrDefault(resource) is { Resolved: null } set)
            {
                configs = configs.With(resource, set with { Resolved = Resolve(resource, configs) });
            }
        }

        _previous = configs;
        return ReferenceEquals(configs, image.Configs) ? image : image with { Configs = configs };
    }

    private ImmutableSortedDictionary<string, string> Resolve(ConfigResource resource, ConfigsImage configs)
    {
        ImmutableSortedDictionary<string, string> values = WithoutInvalid(resource, configs);
        string[] keys = DynamicVariables.KeysIn(values);
        if (keys.Length == 0 || variables.Resolve(resource, configs, ref values, Validate) is not { } error)
        {
            return values;
        }

        // A fallback to the defaults could shorten the retention.
        string names = string.Join(", ", keys);
        BrokerLogMessages.VariablesNotResolved(logger, names, error);
        return values.RemoveRange(keys).SetItems(_previous.For(resource).Where(entry => keys.Contains(entry.Key)));
    }

    private ImmutableSortedDictionary<string, string> WithoutInvalid(ConfigResource resource, ConfigsImage configs)
    {
        ImmutableSortedDictionary<string, string> values = configs.Written(resource);
        Dictionary<string, string> errors = DynamicConfigRules.FindInvalid(
            config, resource.IsDefault ? values.Clear() : configs.For(ConfigResource.DefaultBroker), values);
        foreach ((string key, string error) in errors)
        {
            NotApplied(logger, key, error);
            values = _previous.For(resource).TryGetValue(key, out string? previous)
                ? values.SetItem(key, previous)
                : values.Remove(key);
        }

        return values;
    }

    [LoggerMessage(4284, LogLevel.Error,
        "dynamic configuration {Key} is not applied: {Cause}. Correct or delete it; until then the previous value or, "
        + "after a restart, the default is used")]
    private static partial void NotApplied(ILogger logger, string key, string cause);

    private string? Validate(IReadOnlyDictionary<string, string> values) =>
        BrokerConfigs.CheckValues(values) ?? DynamicConfigRules.Validate(config, values);
}
