namespace KRaftSharp.Client.Hosting;

/// <summary>A failed call for one record of a worker, and the action that was chosen for it.</summary>
internal sealed record RecordFailure(Exception Error, RecordErrorAction Action, OutageJudge.Call Call)
{
    /// <summary>True if the record may end in another topic.</summary>
    public bool CanMove => KeepsOrder || Action is RecordErrorAction.RetryLater or RecordErrorAction.DeadLetter;

    /// <summary>True if a record with a key waits for its retry delays in its place.</summary>
    public bool KeepsOrder => Action is RecordErrorAction.RetryInOrder or RecordErrorAction.WaitOrRetryLater;
}
