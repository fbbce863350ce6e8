namespace KRaftSharp.Client.Hosting;

/// <summary>Decides what becomes of a record whose calls were running when their process ended, in workers and in queue
/// workers.</summary>
/// <remarks>If one of eight running calls uses up the memory, the crash counts against all eight. So a record first
/// becomes a <i>suspect</i>, whose calls run alone (<see cref="SoloGate"/>), and only a crash of such a call can make
/// it a dead letter.</remarks>
/// <param name="Deliveries">The most times that a record is delivered.</param>
internal sealed record CrashRule(int Deliveries = 5)
{
    public static CrashRule Default { get; } = new();

    private int SuspectAfter => Math.Max(1, (Deliveries - 1) / 2);

    public bool IsSuspect(int crashes) => crashes >= SuspectAfter;

    /// <summary>Returns true if a record can have a further crash, and still a call after it.</summary>
    public bool HasSpareCall(int crashes) => crashes < Deliveries - 2;

    /// <summary>Returns the reason why a record gets no further call, or null.</summary>
    /// <param name="unproven">Those of its crashes of which nobody knows whether its call was running alone.</param>
    public Exception? FindVerdict(int crashes, int unproven = 0) =>
        crashes >= Deliveries - 1 && crashes > Math.Max(SuspectAfter, unproven) ? new CrashedException(crashes) : null;
}

/// <summary>The reason in the dead letter of a record whose calls have ended their process. It is never thrown.
/// </summary>
internal sealed class CrashedException(int crashes) : Exception(
    $"the process has ended {crashes} times while this record was being handled, so the record may be the cause. "
    + "Other code of the service, or a kill, can also have ended it");
