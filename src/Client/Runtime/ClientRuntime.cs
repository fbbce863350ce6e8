using KRaftSharp.Client.Network;

namespace KRaftSharp.Client;

/// <summary>The environment of a client: connections, time, randomness and scheduling.</summary>
/// <remarks><see cref="SocketRuntime"/> creates the real runtime. The simulator provides its own.</remarks>
/// <param name="Connector">Opens channels to brokers.</param>
/// <param name="Time">Clock and timers.</param>
/// <param name="Seed">Seeds jitter and the choice of partitions.</param>
/// <param name="Completion">The options of the tasks that callers await. Continuations normally run asynchronously, so
/// that a blocking caller does not block the client. The simulator runs them inline.</param>
/// <param name="Start">Starts a loop that runs until the client is closed.</param>
internal sealed record ClientRuntime(
    IConnector Connector,
    TimeProvider Time,
    ulong Seed,
    TaskCreationOptions Completion,
    Func<Func<Task>, Task> Start)
{
    /// <summary>Writes a line to standard error. Null in the simulator.</summary>
    internal Action<string>? WriteError { get; init; }

    internal ContinuationThreads Continuations { get; init; } = new(idleTimeout: TimeSpan.FromSeconds(10));

    /// <summary>The monotonic time in milliseconds.</summary>
    internal long NowMs => (long)(Time.GetTimestamp() * (1000.0 / Time.TimestampFrequency));

    /// <summary>True when continuations run within the call that completes their task.</summary>
    internal bool RunsContinuationsInline => !Completion.HasFlag(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Runs the continuation of a caller that awaited the client.</summary>
    /// <param name="caller">The callback that completes the task and runs its continuation.</param>
    /// <param name="isOneOfMany">True when other continuations become ready at the same time.</param>
    internal void RunContinuation(Action<object?> caller, object? state, bool isOneOfMany = false)
    {
        if (RunsContinuationsInline)
        {
            caller(state);
        }
        else if (isOneOfMany)
        {
            ThreadPool.UnsafeQueueUserWorkItem(caller, state, preferLocal: false);
        }
        else
        {
            Continuations.Run(caller, state);
        }
    }
}
