using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Applies one fetch response to its partitions, and ends when all of them are done.</summary>
/// <remarks>A fetcher has one. From <see cref="Run"/> until <paramref name="ended"/>, the steps belong to the strands
/// of their partitions.</remarks>
internal sealed class FetchRound(Action ended, ILogger logger)
{
    private readonly WakeList _wakes = new();
    private readonly Spares<FollowerStep> _spares = new();
    private IDisposable? _buffer;
    private int _open;

    public List<FollowerStep> Steps { get; } = [];

    /// <summary>The local consumer fetches to wake for new high watermarks.</summary>
    public WakeScope Wakes { get; private set; }

    /// <summary>Adds a step. Must be called before <see cref="Run"/>.</summary>
    public void Add(FetchedPartition fetched, FetchResponse.PartitionData data)
    {
        FollowerStep step = _spares.Take() ?? new FollowerStep(this, logger);
        step.Begin(fetched, data);
        Steps.Add(step);
    }

    /// <summary>Runs all steps, each on its partition's strand.</summary>
    /// <param name="buffer">The owner of the records, which <see cref="Reset"/> disposes.</param>
    public void Run(IDisposable buffer, Action<Action> offload)
    {
        (_buffer, _open, Wakes) = (buffer, Steps.Count + 1, _wakes.OpenScope());
        if (Steps.Exists(static step => step.Truncates))
        {
            // A truncation flushes its segment. On a socket thread, all clients of that thread would wait for the disk.
            offload(RunSteps);
        }
        else
        {
            RunSteps();
        }
    }

    public void StepDone()
    {
        if (Interlocked.Decrement(ref _open) == 0)
        {
            Wakes.Dispose();
            ended();
        }
    }

    /// <summary>Releases the records and the steps of a round that has ended.</summary>
    public void Reset()
    {
        _buffer!.Dispose();
        Steps.ForEach(static step => step.Reset());
        _spares.Collect(Steps);
    }

    private void RunSteps()
    {
        foreach (FollowerStep step in Steps)
        {
            step.Fetched.Partition.Follow(step);
        }

        StepDone();
    }
}
