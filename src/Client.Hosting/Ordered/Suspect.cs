namespace KRaftSharp.Client.Hosting;

/// <summary>The history of a record that has failed alone, or was tried as a witness.</summary>
internal sealed class Suspect
{
    public (long Sequence, long Timestamp)? LastFailure { get; set; }

    /// <summary>The type of the innermost exception of the last failure.</summary>
    public Type Kind { get; set; } = typeof(Exception);

    public bool IsTransient { get; set; }

    /// <summary>True if only the success of another call can show that the record is bad.</summary>
    public bool NeedsProof { get; set; }

    /// <summary>True if another call has succeeded between the last two failures.</summary>
    public bool OthersSucceed { get; set; }

    /// <summary>The time between its attempts. Without the calls, a slow failure brings no more witnesses.</summary>
    public TimeSpan Waited { get; set; }

    /// <summary>The transient failures since it was first seen to fail among successes, after the grace period.
    /// </summary>
    public int Strikes { get; set; }

    /// <summary>The number of times that witnesses were tried for it.</summary>
    public int Trials { get; set; }

    /// <summary>The value of <see cref="Waited"/> at which the next trial is due.</summary>
    public TimeSpan NextTrial { get; set; }

    /// <summary>The last row of failed records in which it is counted.</summary>
    public long RowNumber { get; set; }

    public bool IsWaiting { get; set; }

    /// <summary>True once it was found bad. It can still be retried in place.</summary>
    public bool IsBlamed { get; set; }

    /// <summary>True if it has succeeded as a witness, so that its own turn needs no call.</summary>
    public bool IsHandled { get; set; }
}
