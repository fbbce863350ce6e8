namespace KRaftSharp.Tests;

/// <summary>The needs of tests. A need is a public static property: null if it is met, or else the reason to skip.
/// </summary>
internal static class Needs
{
    public static string? Linux => OperatingSystem.IsLinux() ? null : "needs Linux";

    /// <summary>Finds the reason to skip a test, if there is one.</summary>
    /// <param name="owner">The type that has the properties.</param>
    /// <param name="needs">The names of the properties.</param>
    public static string? FirstMissing(Type owner, string[] needs) => needs
        .Select(need => owner.GetProperty(need) ?? throw new MissingMemberException(owner.Name, need))
        .Select(property => (string?)property.GetValue(null))
        .FirstOrDefault(reason => reason is not null);
}
