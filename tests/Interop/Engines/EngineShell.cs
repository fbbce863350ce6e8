using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Engines;

/// <summary>Runs the commands of a user of Docker or Kubernetes. $work is a temporary folder, and $name is a name that
/// nothing else in the engine has.</summary>
/// <param name="functions">Shell functions for all commands. They pass $context to the engine's programs.</param>
internal sealed class EngineShell(string context, string image, string oldImage, string functions) : IDisposable
{
    public const string Release = "e2cd9802"; // 0.9

    private const string Common = """
        trap 'echo "failed: $BASH_COMMAND" >&2' ERR
        has() { local text; text=$(cat); [[ $text == *"$1"* ]] || { echo "no '$1' in: $text" >&2; return 1; }; }
        soon() { local end=$((SECONDS + 300)); until eval "$1"; do ((SECONDS < end)); sleep 2; done; }
        """;

    public string Name { get; } = $"kraftsharp-check-{Random.Shared.Next():x}";

    public string Work { get; } = Directory.CreateTempSubdirectory("kraftsharp-engine-").FullName;

    public Task<string> RunAsync(string commands) => Shell.RunAsync(
        "bash", ["-Eeuc", $"{Common}\n{functions}\n{commands}"], timeout: TimeSpan.FromMinutes(30),
        environment: new Dictionary<string, string>
        {
            ["context"] = context,
            ["image"] = image,
            ["old_image"] = oldImage,
            ["name"] = Name,
            ["work"] = Work,
        });

    public async Task StepAsync(string title, string commands, CountedWrites? writes = null)
    {
        await RunAsync(commands);
        Console.WriteLine($"ok  {title}{(writes is null ? "" : $": {await writes.CheckAsync()}")}");
    }

    public void Dispose() => Directory.Delete(Work, recursive: true);
}
