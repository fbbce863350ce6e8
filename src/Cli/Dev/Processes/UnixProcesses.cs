using System.Globalization;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Dev;

/// <summary>The nodes on Linux and macOS. A node's command line ends with the path of its config.</summary>
internal sealed class UnixProcesses : INodeProcesses
{
    private const int KillSignal = 9;
    private const char Zombie = 'Z';
    private const char Stopped = 'T';
    private const uint ExitingFlag = 4;

    // The path of the config alone does not identify a node, because an editor can have it in its command line too.
    private static readonly string[] WordsBeforeConfig = [" server --config ", " kafka.Kafka "];

    public int Start(NodeFiles node, string[] command) => UnixSpawn.Start(command, node.Log);

    public bool IsAlive(int pid) => Describe(pid) is { State: not Zombie };

    // On Linux, an exiting process has lost its command line, but still holds its ports. So it still counts as the
    // running node.
    public NodeProcess? Find(NodeFiles node) =>
        node.ReadPid() is { } pid && Describe(pid) is { State: not Zombie } process
            && (process.IsExiting || Runs(process.CommandLine, node.Config))
            ? new NodeProcess(pid, process.State == Stopped)
            : null;

    public void Kill(NodeProcess process) => StopRequest.Signal(process.Pid, KillSignal);

    public void SetPaused(NodeProcess process, bool isPaused)
    {
        (int stop, int resume) = OperatingSystem.IsLinux() ? (19, 18) : (17, 19);
        StopRequest.Signal(process.Pid, isPaused ? stop : resume);
    }

    /// <summary>Returns the running nodes of all local clusters whose files this user can read.</summary>
    public IEnumerable<NodeFiles> FindAll() =>
        from commandLine in CommandLines()
        from config in ConfigsIn(commandLine)
        let id = NodeFiles.ParseNumber(Path.GetFileNameWithoutExtension(config))
        where id is not null
        let node = new NodeFiles(Path.GetDirectoryName(config)!, id.Value)
        where ProcFiles.Read(node.PidFile).Length > 0 && Find(node) is not null
        select node;

    private static IEnumerable<string> CommandLines() => OperatingSystem.IsLinux()
        ? Directory.EnumerateDirectories("/proc").Select(folder => NodeFiles.ParseNumber(Path.GetFileName(folder)))
            .OfType<int>().Select(pid => ReadProc(pid)?.CommandLine ?? "")
        : Programs.Run("env", "LC_ALL=en_US.UTF-8", "ps", "-xww", "-o", "command=").Output.Split('\n');

    private static IEnumerable<string> ConfigsIn(string commandLine) => WordsBeforeConfig
        .Select(words => commandLine.Split(words) is [_, .., ['/', ..] path] ? path : null).OfType<string>();

    private static bool Runs(string commandLine, string config) =>
        ConfigsIn(commandLine).Any(path => UnixFiles.AreSame(path, config));

    private static Description? Describe(int pid) => OperatingSystem.IsLinux() ? ReadProc(pid) : AskPs(pid);

    private static Description? ReadProc(int pid)
    {
        // Read the command line before the flags. If the command line is empty because the process is exiting, the
        // flags that are read afterwards then always show that.
        string commandLine = ProcFiles.Read($"/proc/{pid}/cmdline").TrimEnd('\0').Replace('\0', ' ');
        string status = ProcFiles.Read($"/proc/{pid}/stat");
        return status[(status.LastIndexOf(')') + 1)..].Split(' ') is [_, [var state], _, _, _, _, _, var flags, ..]
            ? new(state, commandLine, (uint.Parse(flags, CultureInfo.InvariantCulture) & ExitingFlag) != 0)
            : null;
    }

    // Outside a UTF-8 locale, ps would print the non-ASCII letters of a path as escapes.
    private static Description? AskPs(int pid) =>
        Programs.Run("env", "LC_ALL=en_US.UTF-8", "ps", "-ww", "-o", "state=", "-o", "command=", "-p", $"{pid}")
            is (true, var output) && output.Trim().Split(' ', 2) is [[var state, ..], var commandLine]
            ? new(state, commandLine.TrimStart(), IsExiting: false)
            : null;

    private sealed record Description(char State, string CommandLine, bool IsExiting);
}
