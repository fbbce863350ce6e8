using KRaftSharp.Protocol.Patterns;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The configs of a client metrics subscription (KIP-714).</summary>
public static class ClientMetricsConfigs
{
    private static readonly string[] Selectors =
    [
        "client_instance_id", "client_id", "client_software_name", "client_software_version",
        "client_source_address", "client_source_port",
    ];

    public static ConfigTable All { get; } = new(ClientMetricsConfigTable.Keys);

    /// <summary>Returns the first item that is not a valid selector=pattern, or null.</summary>
    public static string? CheckMatch(string match) => ConfigValue.ParseList(match).FirstOrDefault(part =>
        part.Split('=') is not [var name, { Length: > 0 } pattern] || !Selectors.Contains(name.Trim())
        || !IsPattern(pattern.Trim()));

    private static bool IsPattern(string text)
    {
        try
        {
            return new JavaPattern(text) is not null;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
