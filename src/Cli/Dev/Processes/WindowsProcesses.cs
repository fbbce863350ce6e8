using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace KRaftSharp.Cli.Dev;

/// <summary>The nodes on Windows, which reuses process ids quickly. The id and the start time identify a node.
/// </summary>
internal sealed class WindowsProcesses : INodeProcesses
{
    public int Start(NodeFiles node, string[] command)
    {
        int pid = WindowsSpawn.Start(command, node.Log);
        File.WriteAllText(node.StartFile, StartTimeOf(pid));
        return pid;
    }

    public bool IsAlive(int pid) => StartTimeOf(pid) is not null;

    public NodeProcess? Find(NodeFiles node) =>
        node.ReadPid() is { } pid && File.Exists(node.StartFile) && File.ReadAllText(node.StartFile) == StartTimeOf(pid)
            ? new NodeProcess(pid, IsPaused: false)
            : null;

    public void Kill(NodeProcess process) => IfRunning(process.Pid, static running => running.Kill());

    public void SetPaused(NodeProcess process, bool isPaused) =>
        throw new DevException("pause and resume need signals, which Windows does not have");

    private static string? StartTimeOf(int pid)
    {
        string? time = null;
        IfRunning(pid, running => time = running.StartTime.ToFileTimeUtc().ToString(CultureInfo.InvariantCulture));
        return time;
    }

    private static void IfRunning(int pid, Action<Process> use)
    {
        try
        {
            using Process process = Process.GetProcessById(pid);

            // Wait for the process instead of reading its exit code, because a killed process has an exit code before
            // it has closed its files.
            if (!process.WaitForExit(0))
            {
                use(process);
            }
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // The process has ended, or belongs to another user.
        }
    }
}
