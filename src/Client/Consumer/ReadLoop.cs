namespace KRaftSharp.Client.Consumer;

/// <summary>The state of the application's loop over a consumer. It decides whether the record, batch or poll that the
/// application has received last, the one "in hand", counts as processed.</summary>
/// <remarks>Say the loop has handed out offset 7, and then ends. If the application has not processed that record, a
/// commit of 8 loses it. A handler shows its failure by throwing, and the position returns to 7. But <c>await
/// foreach</c> ends in the same way for a break and for an exception, so the record stays in hand until the application
/// reads on, commits or closes. docs/internals/client.md has the table of all cases.</remarks>
internal sealed class ReadLoop(Assignment assignment, bool commitsAutomatically) : IDisposable
{
    private readonly ExclusiveUse _use = new("ReadAsync loop");
    private ExclusiveUse.Scope _scope;
    private CancellationToken _cancellation;
    private IReadOnlyList<PartitionRecords> _polled = [];
    private bool _hasHandler;
    private Ending _ending;

    /// <summary>The way in which the last stream has ended, until the application reads on.</summary>
    private enum Ending
    {
        None,
        Left,
        CancelledInBody,
        CancelledAfterBody,
    }

    /// <summary>True if automatic commits must leave out the records in hand.</summary>
    public bool HoldsBack => _hasHandler || _cancellation.IsCancellationRequested;

    public ReadLoop Begin(bool hasHandler, CancellationToken cancellation)
    {
        _scope = _use.Enter();
        OnPoll();
        (_hasHandler, _cancellation) = (hasHandler, cancellation);
        return this;
    }

    /// <summary>Notes that the application receives the result of a poll.</summary>
    public void Hold(FetchedRecords fetched)
    {
        _polled = fetched.Partitions;
        for (int i = 0; i < _polled.Count; i++)
        {
            _polled[i].State.InHandFrom = _polled[i].IsCurrent ? _polled[i].FirstOffset : null;
        }
    }

    /// <summary>Counts the result of the last poll as processed.</summary>
    public void Finish()
    {
        for (int i = 0; i < _polled.Count; i++)
        {
            _polled[i].State.InHandFrom = null;
        }

        _polled = [];
    }

    /// <summary>Ends the loop if its token was cancelled during the body, which may have skipped its work.</summary>
    public void OnBodyEnded()
    {
        if (!_hasHandler && _cancellation.IsCancellationRequested)
        {
            _ending = Ending.CancelledAfterBody;
            _cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Counts the records in hand as processed, because the application reads on. They come again only if
    /// commits are automatic and a cancellation has cut the body of a loop short.</summary>
    public void OnPoll()
    {
        if (_ending != Ending.None)
        {
            EmptyHand(repeats: commitsAutomatically && _ending == Ending.CancelledInBody);
        }

        Finish();
    }

    /// <summary>Decides about the records in hand before the consumer leaves its group. The positions move back if
    /// those records may be unprocessed, because the last commit and most rebalance listeners store the positions.
    /// </summary>
    /// <param name="isDisposal">True for <c>Dispose</c>, which also runs after an exception.</param>
    public void OnLeaving(bool isDisposal) => EmptyHand(repeats: _ending switch
    {
        Ending.CancelledAfterBody => commitsAutomatically,
        Ending.CancelledInBody => true,
        _ => isDisposal || HoldsBack,
    });

    /// <summary>Ends the loop. After a stream, the positions stay for now, so that an explicit commit includes every
    /// record that the application has received.</summary>
    public void Dispose()
    {
        if (_hasHandler)
        {
            EmptyHand(repeats: true);
        }
        else if (_ending == Ending.None)
        {
            _ending = _cancellation.IsCancellationRequested ? Ending.CancelledInBody : Ending.Left;
        }

        (_hasHandler, _cancellation) = (false, default);
        _scope.Dispose();
    }

    private void EmptyHand(bool repeats)
    {
        (_ending, _polled) = (Ending.None, []);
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
