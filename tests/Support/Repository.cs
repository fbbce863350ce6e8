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

    /// <summary>Returns a file of another project's build, in the configuration of these tests.</summary>
    public static string BuildOf(string project, string file) =>
        PathOf(project, "bin", new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name, "net11.0", file);

    /// <summary>Lets scripts/test.sh print which of Kafka's recordings a run has used.</summary>
    /// <param name="fullSet">Their folder, or null for the subset in the repository.</param>
    public static void NoteRecordings(string what, string? fullSet)
    {
        if (Environment.GetEnvironmentVariable("KRAFTSHARP_TEST_NOTES") is { Length: > 0 } notes)
        {
            string source = fullSet is null ? "the subset in the repository" : $"all, from {Path.GetFullPath(fullSet)}";
            File.AppendAllText(notes, $"{what}: {source}\n");
        }
    }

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
