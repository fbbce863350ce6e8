using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Mirror.Connections;

/// <summary>Turns a <c>SourceLogin</c> into the options of this node's clients for the source cluster. A login is
/// written by a user on another machine. So it cannot name a file of the node or declare a config provider, and gets
/// none of the node's own passwords.</summary>
internal sealed class SourceOptions : IDisposable
{
    private const string Hidden = "[hidden]";

    // Shorter secrets are not hidden in messages. They would also match inside ordinary words, and the gaps in those
    // words would reveal them.
    private const int MinSecretLength = 4;

    private static readonly Dictionary<string, string> Defaults = new()
    {
        ["client.id"] = "kraftsharp-mirror",
        ["bootstrap.resolve.timeout.ms"] = "250",
        ["request.timeout.ms"] = "5000",
        ["default.api.timeout.ms"] = "10000",
        [LoginPaths.JaasKey] = "", // otherwise the client reads the JAAS file of the node
    };

    private readonly Dictionary<string, string> _pathsAsWritten = [];
    private readonly string[] _secrets;

    /// <param name="providers">The provider keys of the node's static config, or null.</param>
    /// <exception cref="KafkaConfigException">The login is invalid.</exception>
    public SourceOptions(
        string servers, SourceLogin login, IReadOnlyDictionary<string, string>? providers, IConfigSources sources)
    {
        (_secrets, string[] provided) = ([], []);
        try
        {
            Dictionary<string, string> written = WithoutProviders(login);
            Dictionary<string, string> values = ConfigVariables.Resolve(written, sources, providers);
            provided = [.. written.Keys.Where(key => values[key] != written[key])];
            _secrets = SecretsOf(values, provided);
            Dictionary<string, string> properties = LoginPaths.Replace(values, (key, path) => Hold(login, key, path));
            properties["bootstrap.servers"] = servers;
            Client = AdminOptions.FromProperties(Defaults.Concat(properties));
        }
        catch (Exception error) when (error is ArgumentException or SecurityConfigException or ConfigProviderException)
        {
            string message = provided.Length == 0
                ? Hide(error.Message)
                : $"The configuration is invalid. The node's providers give values for {string.Join(", ", provided)}, "
                    + "which a message could show; try it without these variables";
            Dispose();
            throw new KafkaConfigException(message);
        }
    }

    public AdminOptions Client { get; }

    /// <summary>The runtime of the admin client; null for sockets and the system clock.</summary>
    public ClientRuntime? Runtime { get; init; }

    /// <summary>Removes the secrets from an error, which a source or an identity provider may have written.</summary>
    public string Hide(string message)
    {
        message = _pathsAsWritten.Aggregate(message, (text, one) => text.Replace(one.Key, one.Value));
        return _secrets.Aggregate(message, (text, secret) => text.Replace(secret, Hidden));
    }

    public void Dispose()
    {
        foreach (string path in _pathsAsWritten.Keys)
        {
            MemoryFiles.Remove(path);
        }
    }

    private static Dictionary<string, string> WithoutProviders(SourceLogin login) =>
        login.Properties.Keys.FirstOrDefault(ConfigVariables.IsProviderKey) is { } key
            ? throw new KafkaConfigException($"Remove {key}: a node uses only the providers of its own static settings")
            : login.Properties.Where(one => one.Value is not null).ToDictionary();

    private static string[] SecretsOf(Dictionary<string, string> values, string[] provided) =>
    [
        .. values.Concat(LoginPaths.EntryOf(values.GetValueOrDefault(LoginPaths.JaasKey, "")).Options)
            .Where(one => provided.Contains(one.Key) || IsSecret(one.Key)).Select(one => one.Value.Trim())
            .Where(secret => secret.Length >= MinSecretLength).OrderByDescending(secret => secret.Length),
    ];

    private static bool IsSecret(string key) => key.Split('.')[^1]
        is "password" or "passphrase" or "secret" or "clientSecret" or "key" or "config";

    private string Hold(SourceLogin login, string key, string path)
    {
        byte[]? content = login.Files.GetValueOrDefault(path);
        if (key == "ticketCache")
        {
            throw new KafkaConfigException("A ticket expires, so a mirror cannot use ticketCache. Use keyTab");
        }

        if (LoginPaths.IsKeyTab(key) && content is not null)
        {
            return KeyTabFiles.PathOf(content);
        }

        string held = MemoryFiles.NewPath();
        _pathsAsWritten[held] = path;
        if (content is not null)
        {
            MemoryFiles.Add(held, content);
        }

        return held;
    }
}
