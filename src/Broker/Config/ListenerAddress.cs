namespace KRaftSharp.Broker.Config;

/// <summary>One entry of listeners or advertised.listeners: NAME://host:port.</summary>
/// <param name="Host">Empty for all addresses.</param>
public sealed record ListenerAddress(string Name, string Host, int Port)
{
    /// <summary>True if the host stands for all addresses of the machine.</summary>
    public bool IsWildcard => Host is "" or "0.0.0.0" or "::";

    internal bool IsLoopback => IsLoopbackHost(Host);

    internal static bool IsLoopbackHost(string host) => host is "localhost" or "127.0.0.1" or "::1";

    /// <summary>The prefix of the keys that apply to this listener only.</summary>
    public string KeyPrefix => $"listener.name.{Name.ToLowerInvariant()}.";

    /// <exception cref="NodeConfigException">It is not NAME://host:port.</exception>
    public static ListenerAddress Parse(string key, string text) =>
        text.Split("://") is [{ Length: > 0 } name, var address]
        && AddressText.TryParseHostPort(address) is var (host, port)
            ? new ListenerAddress(name.ToUpperInvariant(), host, port)
            : throw NodeConfigException.InvalidValue(key, text, "it must be NAME://host:port, port 0 to 65535");
}
