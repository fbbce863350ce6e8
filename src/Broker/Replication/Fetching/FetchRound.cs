using System.Runtime.InteropServices;
using KRaftSharp.Broker.Replication.Waiting;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Applies one fetch response to its partitions, and ends when all of them are done.</summary>
/// <remarks>The fetcher adds a <see cref="FollowerStep"/> for each partition. A step runs on its partition's strand,
/// and so may end later on another thread. The steps read from the response's buffer, so the fetcher releases that
/// buffer, and sends its next request, only after the last step.</remarks>
internal sealed class FetchRound(Action<FetchRound> ended, IDisposable response) : IDisposable
{
    private readonly List<FollowerStep> _steps = [];
    private int _open = 1;

    public ReadOnlySpan<FollowerStep> Steps => CollectionsMarshal.AsSpan(_steps);

    /// <summary>The local consumer fetches to wake for new high watermarks.</summary>
    public WakeScope Wakes { get; } = WakeList.Open();

    /// <summary>Adds a step. Must be called before <see cref="Run"/>.</summary>
    public void Add(FollowerStep step)
    {
        _steps.Add(step);
        _open++;
    }

    /// <summary>Runs all steps, each on its partition's strand.</summary>
    public void Run(Action<Action> offload)
    {
        if (_steps.Exists(static step => step.MayFlush))
        {
            // Run all steps on one other thread. Otherwise each partition would take a thread of its own from the pool.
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
            ended(this);
        }
    }

    /// <summary>Releases the response buffer.</summary>
    public void Dispose() => response.Dispose();

    private void RunSteps()
    {
        foreach (FollowerStep step in _steps)
        {
            step.Fetched.Partition.Follow(step);
        }

        StepDone();
    }
}
