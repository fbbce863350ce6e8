using System.Diagnostics;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli.Dev;

/// <summary>The cluster, the system and the output of one run of a <c>dev</c> command.</summary>
/// <param name="IsScript">True if the user has called <c>scripts/cluster.sh</c>, which messages then name.</param>
internal sealed record DevContext(
    ClusterFolder Folder, ToolConfiguration Io, bool IsScript, CancellationToken Cancellation)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public INodeProcesses Processes { get; init; } =
        OperatingSystem.IsWindows() ? new WindowsProcesses() : new UnixProcesses();

    public string Command => IsScript ? "cluster.sh" : "kraftsharp dev";

    public string Tool => IsScript ? "scripts/kraftsharp" : "kraftsharp";

    public bool IsUp(NodeFiles node) => Processes.Find(node) is not null;

    /// <summary>Returns false if the condition is still false after the timeout.</summary>
    public async Task<bool> WaitAsync(Func<bool> condition, TimeSpan timeout)
    {
        long start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(start) >= timeout)
            {
                return false;
            }

            await Task.Delay(PollInterval, Cancellation);
        }

        return true;
    }
}
