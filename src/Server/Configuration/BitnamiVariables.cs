using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Server.Configuration;

/// <summary>The variables of the bitnami/kafka image that are not config keys. They arrive in the form of keys:
/// KAFKA_CLIENT_USERS is client.users.</summary>
internal sealed class BitnamiVariables
{
    public const string ClientUsers = "client.users";
    public const string ClientPasswords = "client.passwords";
    public const string InitialControllers = "initial.controllers";

    private const string Mechanisms = "sasl.enabled.mechanisms";

    private static readonly string[] Security =
    [
        ClientUsers, ClientPasswords, "broker.user", "broker.password", "inter.broker.user", "inter.broker.password",
        "controller.user", "controller.password", "certificate.password", "tls.type", "tls.truststore.file",
    ];

    private static readonly string[] Others =
    [
        "cluster.id", "kraft.cluster.id", InitialControllers, "skip.kraft.storage.init", "mounted.conf.dir",
        "tls.client.auth", "enable.kraft",
    ];

    private static readonly (string Name, string Remedy)[] Unsupported =
    [
        ("node.id.command", "Set KAFKA_CFG_NODE_ID"),
        ("broker.id.command", "Set KAFKA_CFG_NODE_ID"),
        ("controller.quorum.voters.command", "Set KAFKA_CFG_CONTROLLER_QUORUM_VOTERS"),
        ("extra.flags", "Write each override as a KAFKA_CFG_ variable"),
        ("opts.file", "Set KAFKA_OPTS"),
    ];

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    /// <summary>Removes the variables from the properties, and reads those that name a file with _FILE.</summary>
    /// <exception cref="NodeConfigException">A variable is not supported, or its file cannot be read.</exception>
    public BitnamiVariables(Dictionary<string, string> properties, IConfigSources sources)
    {
        foreach ((string name, string remedy) in Unsupported)
        {
            if (properties.Remove(name, out string? value) && value.Length > 0)
            {
                throw new NodeConfigException($"{NameOf(name)} is not supported. {remedy} instead.");
            }
        }

        foreach (string name in Security.Concat(Others).Union(properties.Keys.Where(IsClientAuth)).ToList())
        {
            properties.Remove(name, out string? given);
            if ((TakeFile(properties, name, sources) ?? given) is { Length: > 0 } value)
            {
                _values[name] = value;
            }
        }

        if (TakeFile(properties, Mechanisms, sources) is { } mechanisms)
        {
            properties[Mechanisms] = mechanisms;
        }

        foreach ((string old, string name) in
            new[] { ("broker.user", ClientUsers), ("broker.password", ClientPasswords) })
        {
            if (_values.Remove(old, out string? value))
            {
                _values[name] = value;
            }
        }
    }

    /// <summary>The name of a variable that asks for a login or for TLS, or null.</summary>
    public string? SecurityVariable => _values
        .Where(one => Security.Contains(one.Key) || (IsClientAuth(one.Key) && one.Value != "none"))
        .Select(one => NameOf(one.Key)).FirstOrDefault();

    /// <summary>The folders in which the image looks for certificates. The first overrides the second.</summary>
    public string[] CertificateFolders =>
        [$"{this["mounted.conf.dir"] ?? "/bitnami/kafka/config"}/certs", "/opt/bitnami/kafka/config/certs"];

    /// <summary>Returns null for a variable that is unset or empty.</summary>
    public string? this[string name] => _values.GetValueOrDefault(name);

    /// <summary>Returns the variable's name as the user writes it.</summary>
    public static string NameOf(string key) => "KAFKA_" + key.ToUpperInvariant().Replace('.', '_');

    /// <summary>Returns a listener's name as it appears in a key that was made from a variable.</summary>
    public static string Dotted(string listener) => listener.ToLowerInvariant().Replace('_', '.').Replace('-', '.');

    /// <exception cref="NodeConfigException">The file cannot be read.</exception>
    public static string ReadFile(IConfigSources sources, string path, string variable)
    {
        try
        {
            return sources.ReadText(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new NodeConfigException($"{variable}: cannot read {path}. {error.Message}", error);
        }
    }

    /// <summary>Splits a list of users or passwords.</summary>
    public string[] List(string name) =>
        this[name]?.Split([',', ';', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static bool IsClientAuth(string key) => key.Split('.') is ["tls", .., "client", "auth"];

    private static string? TakeFile(Dictionary<string, string> properties, string name, IConfigSources sources)
    {
        string key = name + ".file";
        if (!properties.Remove(key, out string? path) || path.Length == 0)
        {
            return null;
        }

        return ReadFile(sources, path, NameOf(key)).TrimEnd('\r', '\n');
    }
}
