using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Dev;

/// <summary>Ends nodes. It finds the process again before each signal, so that no other process receives one.</summary>
internal sealed class NodeStopper(DevContext context)
{
    private const int DownSeconds = 15;
    private const int StopSeconds = 30;
    private const int KillSeconds = 10;

    private readonly HashSet<NodeFiles> _asked = [];

    /// <summary>Asks all nodes to stop, and kills those that take too long.</summary>
    public async Task DownAsync()
    {
        NodeFiles[] nodes = context.Folder.ListNodes();
        foreach (NodeFiles node in nodes)
        {
            if (!await WaitUntilGoneAsync(node, DownSeconds, asked: nodes))
            {
                await KillAsync(node);
            }
        }
    }

    public async Task StopAsync(NodeFiles node) => DevException.ThrowIf(
        !await WaitUntilGoneAsync(node, StopSeconds, asked: [node]),
        $"node {node.Id} did not stop within {StopSeconds} s (force it with: {context.Command} kill {node.Id})");

    public async Task KillAsync(NodeFiles node)
    {
        if (context.Processes.Find(node) is { } process)
        {
            context.Processes.Kill(process);
        }

        DevException.ThrowIf(
            !await WaitUntilGoneAsync(node, KillSeconds, asked: []), $"node {node.Id} is still running after SIGKILL");
    }

    /// <param name="asked">The nodes to ask to stop. The request is repeated until a node takes it, because on Windows
    /// a node that is starting takes it only after a while.</param>
    private async Task<bool> WaitUntilGoneAsync(NodeFiles node, int seconds, NodeFiles[] asked)
    {
        bool isGone = await context.WaitAsync(
            () =>
            {
                Array.ForEach(asked, AskOnce);
                return !context.IsUp(node);
            },
            TimeSpan.FromSeconds(seconds));
        if (isGone)
        {
            node.DeletePid();
        }

        return isGone;
    }

    private void AskOnce(NodeFiles node)
    {
        if (_asked.Contains(node) || context.Processes.Find(node) is not { } process)
        {
            return;
        }

        if (process.IsPaused)
        {
            context.Processes.SetPaused(process, isPaused: false);
        }

        if (StopRequest.TrySend(process.Pid))
        {
            _asked.Add(node);
        }
    }
}
