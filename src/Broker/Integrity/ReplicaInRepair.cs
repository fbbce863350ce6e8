using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity;

/// <summary>A replica that is being repaired. A repair runs outside the partition's strand, because it reads and waits
/// for long. This type runs its short steps on that strand, and each call continues off the strand again.</summary>
internal sealed record ReplicaInRepair(Partition Partition, RepairServices Services, SlicePacer Pacer)
{
    // The time to wait after the replica has left the ISR. When the repaired log is served again, it takes its role
    // from this broker's metadata, which should name the new leader by then.
    private static readonly TimeSpan MetadataDelay = TimeSpan.FromMilliseconds(100);

    public int BrokerId => Services.Replicas.Options.BrokerId;

    public RepairState State => Partition.Fitness.Repair;

    public bool IsInIsr => Partition.View.Isr.Contains(BrokerId);

    /// <summary>True if no attempt has ended since the damage has changed.</summary>
    public bool HasNewDamage => !State.HasTried(Partition.Log.Damage);

    /// <summary>Changes the repair state on the strand. The pause of the pacer that follows, for 0 bytes, is what takes
    /// the caller off the strand again.</summary>
    public async Task ChangeAsync(Func<RepairState, RepairState> change)
    {
        TaskCompletionSource changed = new();
        Partition.ChangeRepair(change, changed.SetResult);
        await changed.Task;
        await Pacer.NextSliceAsync(0);
    }

    /// <summary>Runs a step that changes the log on the strand, where it may flush. <see cref="CleanerTarget"/> only
    /// serves to turn that post into a task; no cleaner takes part.</summary>
    public async Task<bool> RunAsync(Func<bool> step)
    {
        bool result = await new CleanerTarget(Partition.Log, Partition.PostFlushing).RunAsync(step);
        await Pacer.NextSliceAsync(0);
        return result;
    }

    /// <summary>Marks the replica as unfit, and asks the controller to take it out of the ISR. If the controller
    /// refuses, the repair goes on all the same.</summary>
    /// <param name="holder">See <see cref="RepairState.Holder"/>.</param>
    /// <param name="asks">False to only mark the replica, because it is neither in the ISR nor an eligible
    /// leader.</param>
    public async Task StepBackAsync(StepBackCause cause, int? holder = null, bool asks = true)
    {
        await ChangeAsync(state => state with { Cause = cause, Holder = holder });
        if (asks && await Services.WithdrawAsync(Partition))
        {
            await Pacer.WaitAsync(MetadataDelay);
        }
    }

    public Task ResumeAsync() => ChangeAsync(static state => state with { Cause = null, Holder = null });
}
