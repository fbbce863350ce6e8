using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The validated configuration of the admin HTTP endpoint.</summary>
/// <param name="Tokens">The role of each bearer token.</param>
internal sealed record AdminOptions(
    IReadOnlyList<AdminEndpoint> Endpoints, IReadOnlyDictionary<string, AdminRole> Tokens, string? ClientCaFile,
    int MaxBodyBytes, Uri? OtlpEndpoint)
{
    /// <summary>True when authentication is configured. Otherwise the endpoint is loopback only.</summary>
    public bool IsGuarded => Tokens.Count > 0 || ClientCaFile is not null || HasUsers;

    /// <summary>True when callers can and must log in, unless they have an admin token or certificate.</summary>
    public bool HasUsers { get; init; }

    /// <summary>Returns true if a listener for users has SASL or client certificates.</summary>
    public static bool HasLogins(NodeConfig config) =>
        ListenerConfig.UsedBy(config).Append(new ListenerConfig(config, config.InterBrokerListener))
            .Where(one => NodeSecurity.ServesUsers(config, one.Name))
            .Any(one => one.HasLogins);

    /// <exception cref="NodeConfigException">A value is invalid, or would expose the endpoint without
    /// authentication.</exception>
    public static AdminOptions From(NodeConfig config)
    {
        AdminOptions options = new(
            AdminEndpoint.AllOf(config, OwnConfigs.AdminListeners),
            TokensOf(config.GetString(OwnConfigs.AdminTokens)), config.GetString(OwnConfigs.AdminClientCaFile),
            config.GetInt(OwnConfigs.AdminMaxBodyBytes), OtlpOf(config))
        {
            HasUsers = HasLogins(config),
        };
        foreach (AdminEndpoint endpoint in options.Endpoints)
        {
            if (!endpoint.IsLoopback && !options.IsGuarded)
            {
                throw new NodeConfigException(
                    $"Invalid value {endpoint} for configuration {OwnConfigs.AdminListeners}: an address that is not "
                    + $"loopback needs {OwnConfigs.AdminTokens} or {OwnConfigs.AdminClientCaFile}, or a SASL listener");
            }
        }

        return options;
    }

    private static Uri? OtlpOf(NodeConfig config)
    {
        if (config.GetString(OwnConfigs.OtlpEndpoint) is not { Length: > 0 } text)
        {
            return null;
        }

        return Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) && uri.Scheme is ("http" or "https")
            ? uri
            : throw new NodeConfigException(
                $"Invalid value {text} for configuration {OwnConfigs.OtlpEndpoint}: http://host:port");
    }

    private static Dictionary<string, AdminRole> TokensOf(string? text)
    {
        Dictionary<string, AdminRole> tokens = new(StringComparer.Ordinal);
        foreach (string entry in (text ?? "").Split(
            ',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            int colon = entry.IndexOf(':', StringComparison.Ordinal);
            AdminRole role = colon < 0 ? AdminRole.None : entry[..colon] switch
            {
                "admin" => AdminRole.Admin,
                "reader" => AdminRole.Reader,
                _ => AdminRole.None,
            };
            if (role == AdminRole.None || colon == entry.Length - 1)
            {
                // The value is a secret, so the message omits it.
                throw new NodeConfigException(
                    $"Invalid value for configuration {OwnConfigs.AdminTokens}: role:token with role admin or reader");
            }

            tokens[entry[(colon + 1)..]] = role;
        }

        return tokens;
    }
}

/// <summary>One address of the admin endpoint.</summary>
internal sealed record AdminEndpoint(bool IsHttps, string Host, int Port)
{
    public bool IsLoopback => Host == "localhost" || (IPAddress.TryParse(Host, out IPAddress? address)
        && IPAddress.IsLoopback(address));

    /// <summary>The address to bind. An empty host means all interfaces.</summary>
    public IPAddress Address => Host switch
    {
        "localhost" => IPAddress.Loopback,
        "" or "0.0.0.0" => IPAddress.Any,
        _ => IPAddress.TryParse(Host, out IPAddress? address)
            ? address
            : throw new NodeConfigException(
                $"Invalid value {this} for configuration {Key}: the host must be an address"),
    };

    /// <summary>The config key that names this address.</summary>
    public string Key { get; init; } = OwnConfigs.AdminListeners;

    /// <summary>True if another address of the same key has this port.</summary>
    public bool SharesPort { get; init; }

    /// <summary>Parses the addresses of a key.</summary>
    public static IReadOnlyList<AdminEndpoint> AllOf(NodeConfig config, string key)
    {
        AdminEndpoint[] all = [.. config.GetList(key).Select(text => Parse(text, key))];
        return [.. all.Select(one => one with { SharesPort = all.Count(other => other.Port == one.Port) > 1 })];
    }

    public static AdminEndpoint Parse(string text) => Parse(text, OwnConfigs.AdminListeners);

    public static AdminEndpoint Parse(string text, string key)
    {
        string absolute = text.Replace("://:", "://0.0.0.0:", StringComparison.Ordinal);
        if (!Uri.TryCreate(absolute, UriKind.Absolute, out Uri? uri)
            || uri.Scheme is not ("http" or "https") || uri.PathAndQuery != "/" || uri.UserInfo.Length > 0)
        {
            throw new NodeConfigException(
                $"Invalid value {text} for configuration {key}: http://host:port or https://host:port");
        }

        return new AdminEndpoint(uri.Scheme == "https", uri.Host.Trim('[', ']'), uri.Port) { Key = key };
    }

    /// <exception cref="SocketException">The address cannot be bound.</exception>
    public Socket Bind() => ListeningSockets.Bind(new IPEndPoint(Address, Port), SharesPort);

    public override string ToString() => $"{(IsHttps ? "https" : "http")}://{HostText.Bracket(Host)}:{Port}";
}
