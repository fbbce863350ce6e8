using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Configuration;

/// <summary>Reads roles and listeners from keys that are not complete yet. <see cref="NodeConfig"/> validates them
/// later.</summary>
internal sealed class GivenKeys(Dictionary<string, string> properties)
{
    public const string Voters = "controller.quorum.voters";
    public const string BootstrapServers = "controller.quorum.bootstrap.servers";

    public Dictionary<string, string> Properties => properties;

    public bool IsBroker => List("process.roles").Contains("broker");

    public bool IsController => List("process.roles").Contains("controller");

    public IEnumerable<string> ControllerNames =>
        List("controller.listener.names").Select(name => name.ToUpperInvariant());

    /// <summary>The names of the listeners that the node opens.</summary>
    public IEnumerable<string> Opened =>
        List("listeners").Select(text => ListenerAddress.Parse("listeners", text).Name);

    /// <summary>The opened listeners, and the one at which the node reaches the controllers.</summary>
    public IEnumerable<string> Used => Opened.Union(ControllerNames.Take(1));

    public string InterBrokerName =>
        (this["inter.broker.listener.name"] ?? this["security.inter.broker.protocol"] ?? SecurityProtocolMap.Plaintext)
        .ToUpperInvariant();

    public Dictionary<string, string> ProtocolMap =>
        AddressText.TryParseMap(this[SecurityProtocolMap.Key]?.ToUpperInvariant() ?? "") ?? [];

    /// <summary>True if a listener that clients can use has TLS or SASL.</summary>
    public bool HasSecuredListener => Opened.Where(name => !IsBroker || !ControllerNames.Contains(name))
        .Any(name => UsesTls(name) || UsesSasl(name));

    /// <summary>Returns null for a key that is unset or blank.</summary>
    public string? this[string key] =>
        properties.GetValueOrDefault(key)?.Trim() is { Length: > 0 } value ? value : null;

    public static string PrefixOf(string listener) => $"listener.name.{listener.ToLowerInvariant()}.";

    public IReadOnlyList<string> List(string key) => ConfigValue.ParseList(this[key] ?? "");

    public int? Number(string key) =>
        int.TryParse(this[key], CultureInfo.InvariantCulture, out int number) ? number : null;

    public string ProtocolOf(string listener) => ProtocolMap.GetValueOrDefault(listener, listener);

    public bool UsesTls(string listener) => ProtocolOf(listener) is "SSL" or "SASL_SSL";

    public bool UsesSasl(string listener) => ProtocolOf(listener) is "SASL_PLAINTEXT" or "SASL_SSL";

    /// <summary>True if one of the keys is set, with or without the prefix of a listener.</summary>
    public bool HasAnywhere(params string[] keys) =>
        properties.Keys.Any(name => keys.Any(key => name.EndsWith(key, StringComparison.Ordinal)));
}
