namespace KRaftSharp.CloudStores;

/// <summary>The environment variables of the process.</summary>
internal static class Variables
{
    /// <summary>Returns a value without the line end that a secret's file often adds, or null for an empty one.
    /// </summary>
    public static string? Get(string name) =>
        Environment.GetEnvironmentVariable(name)?.Trim() is { Length: > 0 } value ? value : null;
}
