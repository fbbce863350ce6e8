using System.Globalization;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Config;

/// <summary>Parses the addresses and name:value lists in config values, with Kafka's syntax.</summary>
internal static class AddressText
{
    /// <summary>Parses host:port. The host may be empty; an IPv6 address may be in brackets.</summary>
    public static (string Host, int Port)? TryParseHostPort(string text)
    {
        int colon = text.LastIndexOf(':');
        return colon >= 0 && WithoutBrackets(text[..colon]) is var host && IsHost(host)
            && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
            ? (host, port)
            : null;
    }

    /// <summary>Parses one entry of controller.quorum.voters.</summary>
    public static PeerEndpoint ParseVoter(string text) =>
        text.TrimEnd('@').Split('@') is [var number, var address] && ParseInt(number) is { } id
        && TryParseHostPort(WithoutScheme(address)) is var (host, port)
            ? new PeerEndpoint(id, host, port)
            : throw NodeConfigException.InvalidValue("controller.quorum.voters", text, "it must be id@host:port");

    /// <summary>Parses one entry of controller.quorum.bootstrap.servers.</summary>
    public static PeerEndpoint ParseBootstrapServer(string text) =>
        TryParseHostPort(WithoutScheme(text)) is var (host, port)
            ? new PeerEndpoint(-1, host, port)
            : throw NodeConfigException.InvalidValue(
                "controller.quorum.bootstrap.servers", text, "it must be host:port");

    /// <summary>Parses name:value,... The last entry of a name wins. Returns null if an entry has no colon.</summary>
    public static Dictionary<string, string>? TryParseMap(string text)
    {
        Dictionary<string, string> map = new(StringComparer.Ordinal);
        foreach (string entry in text.TrimEnd(',', ' ') is { Length: > 0 } entries ? entries.Split(',') : [])
        {
            int colon = entry.LastIndexOf(':');
            if (colon < 0)
            {
                return null;
            }

            map[ConfigValue.Trim(entry[..colon])] = ConfigValue.Trim(entry[(colon + 1)..]);
        }

        return map;
    }

    /// <summary>Parses host:count,... Returns null if the text is malformed.</summary>
    public static Dictionary<string, int>? TryParseHostCounts(string text) =>
        TryParseMap(text) is { } map && map.All(entry => IsHost(entry.Key) && ParseInt(entry.Value) is not null)
            ? map.ToDictionary(entry => entry.Key, entry => ParseInt(entry.Value)!.Value)
            : null;

    private static bool IsHost(string text) =>
        text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' or ':' or '%');

    private static int? ParseInt(string text) =>
        JavaNumbers.TryParseInteger(text, out long value) && value == (int)value ? (int)value : null;

    // Removes at most one opening and one closing bracket. As in Kafka, either may appear without the other.
    private static string WithoutBrackets(string host) =>
        host[(host.StartsWith('[') ? 1 : 0)..(host.EndsWith(']') ? ^1 : ^0)];

    private static string WithoutScheme(string text) =>
        text.Split("://", 2) is [var scheme, var address] && IsHost(scheme) && !scheme.Contains(':') ? address : text;
}
