using System.Collections.Immutable;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Subscription;

/// <summary>Adds this node's own values of the dynamic broker configs to each metadata image. Runs on the loader's
/// strand.</summary>
/// <remarks>The metadata has the configs as an operator wrote them. A value can name a variable, such as a password in
/// a file, which each node must resolve itself (see <see cref="DynamicVariables"/>). A value can also be invalid on
/// this node. In both cases of failure the node keeps the previous value, and reports config-not-applied.</remarks>
internal sealed class VariableResolver(NodeConfig config, DynamicVariables variables, ConditionBoard conditions)
{
    private static readonly ConditionKind NotApplied = new(
        "config-not-applied", "A node cannot apply a dynamic setting",
        "Correct or delete it. Until then the node uses the previous value or, after a restart, the one that "
        + "applies without it.")
    {
        PatienceMs = 0,
    };

    private readonly Dictionary<ConfigResource, string[]> _failed = [];
    private readonly ConfigResource[] _resources = [ConfigResource.DefaultBroker, ConfigResource.Broker(config.NodeId)];
    private ConfigsImage _previous = ConfigsImage.Empty;

    public MetadataImage Resolve(MetadataImage image)
    {
        ConfigsImage configs = image.Configs;
        foreach (ConfigResource resource in _resources)
        {
            if (configs.Resources.GetValueOrDefault(resource) is { Resolved: null } set)
            {
                Dictionary<string, string> causes = [];
                configs = configs.With(resource, set with { Resolved = Resolve(resource, configs, causes) });
                Report(resource, causes);
            }
            else if (_failed.ContainsKey(resource) && !configs.Resources.ContainsKey(resource))
            {
                Report(resource, []);
            }
        }

        _previous = configs;
        return ReferenceEquals(configs, image.Configs) ? image : image with { Configs = configs };
    }

    /// <param name="causes">The cause for each key that is not applied.</param>
    private void Report(ConfigResource resource, Dictionary<string, string> causes)
    {
        _failed.Remove(resource, out string[]? before);
        foreach (string key in causes.Keys.Union(before ?? []))
        {
            ConditionCause? cause = causes.TryGetValue(key, out string? text)
                ? new($"dynamic configuration {key} {text}") { IsError = true }
                : null;
            conditions.Report(NotApplied, resource.IsDefault ? $"{key} of all brokers" : key, cause);
        }

        if (causes.Count > 0)
        {
            _failed[resource] = [.. causes.Keys];
        }
    }

    private ImmutableSortedDictionary<string, string> Resolve(
        ConfigResource resource, ConfigsImage configs, Dictionary<string, string> causes)
    {
        ImmutableSortedDictionary<string, string> values = WithoutInvalid(resource, configs, causes);
        string[] keys = DynamicVariables.KeysIn(values);
        if (keys.Length == 0 || variables.Resolve(resource, configs, ref values, Validate) is not { } error)
        {
            return values;
        }

        // Keep the previous values. A fallback to the defaults could shorten the retention, and so delete records.
        causes[string.Join(", ", keys)] = $"keeps its previous value, because a variable cannot be resolved: {error}";
        return values.RemoveRange(keys).SetItems(_previous.For(resource).Where(entry => keys.Contains(entry.Key)));
    }

    private ImmutableSortedDictionary<string, string> WithoutInvalid(
        ConfigResource resource, ConfigsImage configs, Dictionary<string, string> causes)
    {
        ImmutableSortedDictionary<string, string> values = configs.Written(resource);

        // The list of cordoned directories can name one that has since been removed from log.dirs. Drop only that
        // entry. Rejecting the whole value would let the other listed directories take new replicas again.
        if (values.GetValueOrDefault(BalanceConfigs.Cordon) is { } cordoned
            && !ConfigVariables.ContainsVariable(cordoned) && LogPaths.UnknownIn(config, cordoned) is [_, ..] gone)
        {
            causes[BalanceConfigs.Cordon] = $"is applied without {string.Join(", ", gone)}, which is not in log.dirs";
            values = values.SetItem(BalanceConfigs.Cordon, LogPaths.Without(cordoned, gone));
        }

        Dictionary<string, string> errors = DynamicConfigRules.FindInvalid(
            config, resource.IsDefault ? values.Clear() : configs.For(ConfigResource.DefaultBroker), values);
        foreach ((string key, string error) in errors)
        {
            causes[key] = $"is not applied: {error}";
            values = _previous.For(resource).TryGetValue(key, out string? previous)
                ? values.SetItem(key, previous)
                : values.Remove(key);
        }

        return values;
    }

    private string? Validate(IReadOnlyDictionary<string, string> values) =>
        BrokerConfigs.CheckValues(values) ?? DynamicConfigRules.Validate(config, values);
}
