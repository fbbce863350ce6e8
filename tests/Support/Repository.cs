namespace KRaftSharp.Tests;

/// <summary>Finds the repository root above the test assembly.</summary>
internal static class Repository
{
    public static string Root { get; } = FindRoot();

    public static string PathOf(params string[] parts) => Path.Combine([Root, .. parts]);

    /// <summary>Returns a path in the folder in which the scripts build and install.</summary>
    public static string ArtifactOf(string name) => Path.Combine(
        Environment.GetEnvironmentVariable("KRAFTSHARP_ARTIFACTS") is { Length: > 0 } own ? own : PathOf("artifacts"),
        name);

    private static string FindRoot()
    {
        string? folder = AppContext.BaseDirectory;
        while (folder is not null && !File.Exists(Path.Combine(folder, "KRaftSharp.sln")))
        {
            folder = Path.GetDirectoryName(folder);
        }

        return folder ?? throw new DirectoryNotFoundException("KRaftSharp.sln is not above the test's binary");
    }
}
