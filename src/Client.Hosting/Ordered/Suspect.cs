namespace KRaftSharp.Client.Hosting;

/// <summary>The history of a failed record, from which <c>OutageJudge</c> decides whether the record is bad or a
/// dependency is down.</summary>
/// <remarks>A record gets one when it fails outside a batch, or is tried as a witness. A witness is a later record of
/// the partition that is handled ahead of its turn, to see whether the handler can succeed at all. A trial is one
/// attempt with such witnesses.</remarks>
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

    /// <summary>The total time between its attempts. The calls themselves do not count, so that a call that fails
    /// slowly does not bring the next trial closer.</summary>
    public TimeSpan Waited { get; set; }

    /// <summary>The number of its transient failures since it first failed while other calls succeeded. Failures within
    /// the grace period do not count. After three strikes, the record counts as bad.</summary>
    public int Strikes { get; set; }

    /// <summary>The number of its trials that were spaced out in time, as for a transient error. Each doubles the
    /// number of witnesses for the next one.</summary>
    public int Trials { get; set; }

    /// <summary>The value of <see cref="Waited"/> at which the next trial is due.</summary>
    public TimeSpan NextTrial { get; set; }

    /// <summary>The value of <see cref="Waited"/> at which one untried record may be a witness, although no trial is
    /// due. Null unless the last of the spaced trials has tried all records that it could.</summary>
    public TimeSpan? NextProbe { get; set; }

    /// <summary>The number of the last row in which it is counted, so that it counts only once there. A row is the
    /// records that have failed since the last successful call.</summary>
    public long RowNumber { get; set; }

    public bool IsWaiting { get; set; }

    /// <summary>True once it was found bad. It can still be retried in place.</summary>
    public bool IsBlamed { get; set; }

    /// <summary>Its next attempt, if that was decided before its turn in the present lane.</summary>
    public NextAttempt? Next { get; set; }

    /// <summary>Its last error, if a later record of its key has succeeded as a witness. Another call would then break
    /// the order of that key.</summary>
    public Exception? OvertakenAfter { get; set; }

    /// <summary>True if it has succeeded as a witness, so that its own turn needs no call.</summary>
    public bool IsHandled { get; set; }
}
