using System.Diagnostics;
using System.Text;

namespace KRaftSharp.Guards;

/// <summary>A copy of the working tree in which each guard has a switch.</summary>
/// <remarks>Only changed files are written, so a second build is incremental.</remarks>
internal sealed class SwitchedCopy(string root, string work)
{
    private const string SwitchPath = $"src/Protocol/{GuardSwitches.TypeName}.cs";

    private static readonly string[] Projects = ["src/Log/", "src/Quorum/", "src/Broker/", "src/Client/"];

    private readonly GuardSwitches _switches = new();

    public string Tree { get; } = Path.Combine(work, "tree");

    /// <summary>Holds what was learned from this state of the copy. Any change of the copy empties it.</summary>
    public string Cache { get; } = Path.Combine(work, "cache");

    public IReadOnlyList<Guard> Guards => _switches.Guards;

    public string RunnerOf(string suite) =>
        Path.Combine(Tree, "tests", suite, "bin", "Release", "net11.0", $"KRaftSharp.Tests.{suite}.dll");

    public void Update()
    {
        Directory.CreateDirectory(Cache);
        string[] paths = [.. Run("git", root, "ls-files", "-co", "--exclude-standard", "-z")
            .Split('\0').Where(path => File.Exists(Path.Combine(root, path))).Order(StringComparer.Ordinal)];
        string list = Path.Combine(work, "files");
        foreach (string removed in File.Exists(list) ? File.ReadAllLines(list).Except(paths) : [])
        {
            ClearCache();
            File.Delete(Path.Combine(Tree, removed));
        }

        File.WriteAllLines(list, paths);
        Write(SwitchPath, Encoding.UTF8.GetBytes(GuardSwitches.Source));
        foreach (string path in paths)
        {
            Write(path, Read(path));
        }
    }

    public void Build(string suite)
    {
        string built = Path.Combine(Cache, $"{suite}.built");
        if (!File.Exists(built))
        {
            Run("dotnet", Tree, "build", $"tests/{suite}", "-c", "Release", "-v", "q", "--nologo", "-clp:ErrorsOnly",
                "-p:TreatWarningsAsErrors=false", "-nodeReuse:false");
            File.WriteAllText(built, "");
        }

        File.Copy(typeof(SwitchedCopy).Assembly.Location, WorkerOf(suite), overwrite: true);
    }

    /// <summary>Returns the copy of this program beside the runner, where the tests expect their files.</summary>
    public string WorkerOf(string suite) =>
        Path.Combine(Path.GetDirectoryName(RunnerOf(suite))!, Path.GetFileName(typeof(SwitchedCopy).Assembly.Location));

    private byte[] Read(string path)
    {
        string file = Path.Combine(root, path);
        bool hasGuards = path.EndsWith(".cs", StringComparison.Ordinal)
            && Projects.Any(project => path.StartsWith(project, StringComparison.Ordinal));
        return hasGuards
            ? Encoding.UTF8.GetBytes(_switches.AddTo(path, File.ReadAllText(file)))
            : File.ReadAllBytes(file);
    }

    private void Write(string path, byte[] content)
    {
        string file = Path.Combine(Tree, path);
        if (File.Exists(file) && File.ReadAllBytes(file).AsSpan().SequenceEqual(content))
        {
            return;
        }

        ClearCache();
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllBytes(file, content);
        if (!OperatingSystem.IsWindows() && path != SwitchPath)
        {
            File.SetUnixFileMode(file, File.GetUnixFileMode(Path.Combine(root, path)));
        }
    }

    private void ClearCache() => Array.ForEach(Directory.GetFiles(Cache), File.Delete);

    private static string Run(string program, string folder, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments) { WorkingDirectory = folder, RedirectStandardOutput = true };
        using Process process = Process.Start(start)!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0
            ? output
            : throw new InvalidOperationException($"{program} {arguments[0]} failed:\n{output}");
    }
}
