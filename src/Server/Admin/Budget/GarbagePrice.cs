using KRaftSharp.Broker.Network.Scheduling;

namespace KRaftSharp.Server.Admin.Budget;

/// <summary>Gives allocated bytes their part of the garbage collection pauses since this object was made.</summary>
internal sealed class GarbagePrice
{
    // About what is allocated between two collections. Less would price one pause too high.
    private const long MinBytes = 32 << 20;

    private readonly TimeSpan _pausedBefore = GC.GetTotalPauseDuration();
    private readonly long _allocatedBefore = GC.GetTotalAllocatedBytes();

    /// <summary>Returns the rest that keeps these pauses out of the p99 of other clients.</summary>
    public TimeSpan RestFor(long bytes) => (GC.GetTotalPauseDuration() - _pausedBefore) * PauseBudget.TimePerPause
        * ((double)bytes / Math.Max(MinBytes, GC.GetTotalAllocatedBytes() - _allocatedBefore));
}
