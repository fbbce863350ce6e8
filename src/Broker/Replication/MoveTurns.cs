using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication;

/// <summary>Lets only a few moves between log directories run a step at once, in the order of their arrival. A move is
/// known by its pacer. Thread-safe.</summary>
internal sealed class MoveTurns(int atOnce)
{
    private readonly OrderedDictionary<SlicePacer, TaskCompletionSource> _moves = [];
    private readonly Lock _lock = new();

    /// <summary>Completes when it is the move's turn, or when its pacer is stopped. The move must then call
    /// <see cref="End"/>.</summary>
    public Task WaitAsync(SlicePacer move)
    {
        TaskCompletionSource turn = new();
        lock (_lock)
        {
            _moves.Add(move, turn);
            return move.IsStopped || _moves.Count <= atOnce ? Task.CompletedTask : turn.Task;
        }
    }

    /// <summary>Ends the wait of a move whose pacer was stopped. The move continues inside this call.</summary>
    public void Cancel(SlicePacer move)
    {
        TaskCompletionSource? turn;
        lock (_lock)
        {
            turn = _moves.GetValueOrDefault(move);
        }

        turn?.TrySetResult();
    }

    /// <summary>Ends a turn or a cancelled wait. The next move continues inside this call.</summary>
    public void End(SlicePacer move)
    {
        TaskCompletionSource? last;
        lock (_lock)
        {
            _moves.Remove(move);
            last = _moves.Count >= atOnce ? _moves.GetAt(atOnce - 1).Value : null;
        }

        last?.TrySetResult();
    }
}
