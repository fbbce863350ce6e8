namespace KRaftSharp.Cli;

/// <summary>The addresses and the client config of one cluster.</summary>
internal sealed record Profile(string Name, string BootstrapServer)
{
    /// <summary>The full path of a file with client properties. Its secrets stay there.</summary>
    public string? CommandConfig { get; init; }

    public string? Admin { get; init; }

    public string? Registry { get; init; }
}
