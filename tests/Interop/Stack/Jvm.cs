using System.Diagnostics;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>A small Java process that can start again.</summary>
/// <param name="logs">The directory in artifacts for its log output.</param>
internal sealed class Jvm(string name, string folder, string logs = "stack")
{
    private static readonly string[] Cheap = ["-Xmx400M", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

    private readonly string _log =
        Path.Combine(Directory.CreateDirectory(Repository.ArtifactOf(logs)).FullName, $"{name}.log");

    private string _classPath = "";
    private Process? _process;

    public async Task UseJarsAsync(params string[] sets) =>
        _classPath = folder + Path.PathSeparator + await Jars.ClassPathAsync([.. sets, "libraries"]);

    public Task CompileAsync(string mainClass, string sourceFolder = "Stack") => Shell.RunAsync(
        "javac",
        [
            .. Cheap.Select(option => $"-J{option}"), "-proc:none", "-cp", _classPath, "-d", folder,
            Repository.PathOf("tests", "Interop", sourceFolder, $"{mainClass}.java"),
        ],
        timeout: Workbench.Limit);

    public void Start(string mainClass, params string[] arguments) => _process = Process.Start(new ProcessStartInfo(
        "bash",
        [
            "-c", "exec java \"$@\" 2>>\"$0\"", _log, .. Cheap, "-cp", _classPath, $"-Djava.io.tmpdir={folder}",
            $"-Dlog4j2.configurationFile={Repository.PathOf("scripts", "lib", "log4j2.properties")}", mainClass,
            .. arguments,
        ])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    });

    public void CheckAlive() => Assert.True(_process is { HasExited: false }, $"{name} has ended: see {_log}");

    public async Task<string> AskAsync(string line)
    {
        await _process!.StandardInput.WriteLineAsync(line);
        string? reply = await _process.StandardOutput.ReadLineAsync().WaitAsync(Workbench.Limit);
        Assert.True(reply is not null, $"{name} failed at '{line}': see {_log}");
        return reply;
    }

    public async Task EndAsync(string signal)
    {
        if (_process is { HasExited: false })
        {
            await Shell.RunAsync("bash", ["-c", $"kill -{signal} {_process.Id}"]);
            await _process.WaitForExitAsync().WaitAsync(Workbench.Limit);
        }

        _process?.Dispose();
        _process = null;
    }
}
