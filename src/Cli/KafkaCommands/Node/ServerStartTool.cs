using System.CommandLine;
using System.Diagnostics;
using KRaftSharp.Cli.Dev;
using KRaftSharp.Cli.Server;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-server-start</c>: runs <c>server --config</c>.</summary>
internal sealed class ServerStartTool : KafkaCommand
{
    public override string Syntax => """
        USAGE: kafka-server-start [-daemon] server.properties [--override property=value]*
        --override KEY=VALUE  Override a key of the file; repeatable
        -daemon  Run in the background, with the server log in $LOG_DIR/kafkaServer.out (default: logs)
        """;

    protected override async Task RunAsync()
    {
        Check(Args.Words.Count > 0, "The path of server.properties is missing.");
        Check(Args.Words.Count == 1, $"Found non argument parameters: {Args.Words.Skip(1).Joined()}");
        string[] arguments =
            ["server", "--config", Args.Words[0], .. Args.All("override").SelectMany(x => new[] { "--override", x })];
        // The server needs time to transfer leadership and close its logs.
        Io.ProcessTerminationTimeout = null;
        ExitCode = await (Args.Has("daemon")
            ? DetachAsync(arguments)
            : Usage.RunAsync(new RootCommand { ServerCommand.Create() }, arguments, Io));
    }

    private static async Task<int> DetachAsync(string[] arguments)
    {
        FailIf(OperatingSystem.IsWindows(), "-daemon is not available on Windows.");
        const string Script = """
            logs=${LOG_DIR:-logs}; mkdir -p "$logs" && exec >"$logs/kafkaServer.out" || exit 1
            trap '' HUP; "$@" 2>&1 </dev/null &
            """;
        using Process shell =
            Process.Start(new ProcessStartInfo("/bin/sh", ["-c", Script, "sh", .. Programs.ThisTool, .. arguments]))!;
        await shell.WaitForExitAsync();
        return shell.ExitCode;
    }
}
