namespace KRaftSharp.Client.Consumer;

/// <summary>The state of the application's loop over a consumer. When the loop ends, it decides whether the record or
/// batch that the body was working on, the one "in hand", counts as processed.</summary>
/// <remarks>Say the loop has handed out offset 7, and then ends. If the application has not processed that record, a
/// commit of 8 loses it. A handler shows its failure by throwing, and the position returns to 7. But <c>await
/// foreach</c> ends in the same way for a break and for an exception, so there only a cancelled token shows that work
/// was cut short. docs/internals/client.md has the table of all cases.</remarks>
internal sealed class ReadLoop(Assignment assignment, bool commitsAutomatically) : IDisposable
{
    private readonly ExclusiveUse _use = new("ReadAsync loop");
    private ExclusiveUse.Scope _scope;
    private CancellationToken _cancellation;
    private bool _hasHandler;
    private bool _hasBodyEnded;
    private bool _awaitsPoll;

    /// <summary>True if automatic commits must leave out the records in hand.</summary>
    public bool HoldsBack => _hasHandler || _cancellation.IsCancellationRequested;

    public ReadLoop Begin(bool hasHandler, CancellationToken cancellation)
    {
        _scope = _use.Enter();
        OnPoll();
        (_hasHandler, _cancellation, _hasBodyEnded) = (hasHandler, cancellation, false);
        return this;
    }

    /// <summary>Ends the loop if its token was cancelled during the body, which may have skipped its work.</summary>
    public void OnBodyEnded()
    {
        if (!_hasHandler && _cancellation.IsCancellationRequested)
        {
            _hasBodyEnded = true;
            _cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Decides about the records that a cancelled loop has left in hand, when the application reads on. They
    /// come again only if commits are automatic and the body did not run to its end.</summary>
    public void OnPoll()
    {
        if (_awaitsPoll)
        {
            EmptyHand(repeats: commitsAutomatically && !_hasBodyEnded);
        }
    }

    /// <summary>Moves the positions back to the records that a cancelled loop has left in hand, before the consumer
    /// leaves its group. A rebalance listener usually commits the positions then, and would otherwise commit records
    /// that may be unprocessed. The positions stay if commits are manual and the body ran to its end.</summary>
    public void OnLeaving()
    {
        if (_awaitsPoll)
        {
            EmptyHand(repeats: commitsAutomatically || !_hasBodyEnded);
        }
    }

    /// <summary>Ends the loop. If a stream was cancelled, the positions stay for now, so that an explicit commit
    /// includes every record that the application has received.</summary>
    public void Dispose()
    {
        _awaitsPoll = !_hasHandler && _cancellation.IsCancellationRequested;
        if (!_awaitsPoll)
        {
            EmptyHand(repeats: _hasHandler);
        }

        _scope.Dispose();
    }

    private void EmptyHand(bool repeats)
    {
        _awaitsPoll = false;
        foreach (AssignedPartitionState state in assignment.States)
        {
            if (repeats && state.InHandFrom is { } offset)
            {
                state.StepBack(offset);
            }

            state.InHandFrom = null;
        }
    }
}
