using System.Globalization;
using KRaftSharp.Cli.Dev;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Finds this product's servers among the processes of a Linux machine, and signals them.</summary>
/// <param name="Root">The folder with a folder for each process.</param>
/// <param name="Signal">Sends a signal to a process. Returns null, or the error.</param>
internal sealed record ServerProcesses(string Root, Func<int, int, string?> Signal)
{
    public static ServerProcesses OfMachine { get; } = new("/proc", StopRequest.Signal);

    public IEnumerable<(int Pid, NodeMark Node)> Find()
    {
        foreach (string folder in Directory.GetDirectories(Root))
        {
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out int pid)
                && pid > 0 && MarkOf(folder) is { } node)
            {
                yield return (pid, node);
            }
        }
    }

    private static NodeMark? MarkOf(string folder)
    {
        // Each way to start a node has one of these words: server, kafka-server-start, kafka-run-class kafka.Kafka.
        string commandLine = Read(folder, "cmdline");
        if (!(commandLine.Contains("server", StringComparison.Ordinal)
            || commandLine.Contains("kafka.Kafka", StringComparison.Ordinal)) || IsInContainer(folder))
        {
            return null;
        }

        try
        {
            return Directory.GetDirectories(Path.Combine(folder, "task"))
                .Select(thread => NodeMark.Parse(Read(thread, "comm").TrimEnd('\n'))).OfType<NodeMark>()
                .FirstOrDefault();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // A process in a container has more than one id in its NSpid line, because its PID namespace is nested. Such a
    // server is left out, because the container's runtime is the one to stop it.
    private static bool IsInContainer(string folder) =>
        Read(folder, "status").Split('\n').Any(line => line.Split('\t') is ["NSpid:", _, _, ..]);

    private static string Read(string folder, string file) => ProcFiles.Read(Path.Combine(folder, file));
}
