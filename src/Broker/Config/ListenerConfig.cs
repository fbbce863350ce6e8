using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>The config of one listener. A key with the prefix of a SASL mechanism overrides one with the prefix of the
/// listener, which overrides the plain key (KIP-103).</summary>
internal sealed record ListenerConfig(NodeConfig Node, string Name)
{
    public string? Mechanism { get; init; }

    /// <summary>This node's dynamic configs. They override static keys of the same name.</summary>
    public IReadOnlyDictionary<string, string>? Dynamic { get; init; }

    /// <summary>Receives the full names of the keys that are used, so that the others can be reported.</summary>
    public Action<string>? OnRead { get; init; }

    public string Protocol => Node.SecurityProtocols.GetValueOrDefault(Name, Name);

    public bool UsesTls => Protocol is "SSL" or "SASL_SSL";

    public bool UsesSasl => Protocol is "SASL_PLAINTEXT" or "SASL_SSL";

    /// <summary>True with SASL or client certificates.</summary>
    public bool HasLogins => UsesSasl || (UsesTls && GetString("ssl.client.auth") != "none");

    public string Prefix => $"listener.name.{Name.ToLowerInvariant()}.";

    public string MechanismPrefix => Mechanism is null ? Prefix : $"{Prefix}{Mechanism.ToLowerInvariant()}.";

    /// <summary>Returns the listeners that a node opens, and the one at which it reaches the controllers.</summary>
    public static IEnumerable<ListenerConfig> UsedBy(NodeConfig node) => node.Listeners.Select(one => one.Name)
        .Union(node.ControllerListenerNames.Take(1)).Select(name => new ListenerConfig(node, name));

    /// <summary>Returns the full name of the key that applies.</summary>
    public string NameOf(string key) =>
        new[] { MechanismPrefix + key, Prefix + key }.FirstOrDefault(name => Find(name) is not null, key);

    /// <exception cref="NodeConfigException">The value does not have the key's type.</exception>
    public string? GetString(string key)
    {
        OnRead?.Invoke(key);
        OnRead?.Invoke(Prefix + key);
        OnRead?.Invoke(MechanismPrefix + key);
        ConfigKey declared = BrokerConfigs.All.TryGet(key, out ConfigKey? kafkas) ? kafkas : OwnConfigs.All[key];
        string? text = Find(NameOf(key))?.Trim() ?? declared.Default;
        return declared.Check(text) is { } error ? throw Invalid(key, error) : text;
    }

    public long GetLong(string key) =>
        long.Parse(ConfigValue.Normalize(BrokerConfigs.All[key], GetString(key))!, CultureInfo.InvariantCulture);

    public bool GetBool(string key) => bool.Parse(GetString(key)!);

    public IReadOnlyList<string> GetList(string key) => ConfigValue.ParseList(GetString(key) ?? "");

    public void Require([DoesNotReturnIf(false)] bool condition, string key, string rule)
    {
        if (!condition)
        {
            throw Invalid(key, rule);
        }
    }

    public NodeConfigException Invalid(string key, string rule) =>
        new($"Invalid configuration {NameOf(key)} for listener {Name}: {rule}");

    private string? Find(string name) => Dynamic?.GetValueOrDefault(name) ?? Node.Properties.GetValueOrDefault(name);
}
