using System.Runtime.InteropServices;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>Runs the current thread under Linux's scheduling policy SCHED_BATCH until disposal. When such a thread
/// wakes from a pause, it does not preempt the thread that is serving a request on that core.</summary>
/// <remarks>New threads inherit the policy, so the scope must not queue work to the pool. SCHED_IDLE brought no further
/// gain.</remarks>
internal readonly partial struct BatchPolicy(bool isSet) : IDisposable
{
    private const int Normal = 0;
    private const int Batch = 3;

    /// <summary>Leaves alone a policy that the operator has chosen.</summary>
    public static BatchPolicy Enter() => new(
        OperatingSystem.IsLinux() && Get(Self(), out int policy, out _) == 0 && policy == Normal
        && Set(Self(), Batch, 0) == 0);

    public void Dispose()
    {
        if (isSet)
        {
            _ = Set(Self(), Normal, 0);
        }
    }

    // musl does not implement sched_setscheduler.
    [LibraryImport("libc", EntryPoint = "pthread_setschedparam")]
    private static partial int Set(nint thread, int policy, in int priority);

    [LibraryImport("libc", EntryPoint = "pthread_getschedparam")]
    private static partial int Get(nint thread, out int policy, out int priority);

    [LibraryImport("libc", EntryPoint = "pthread_self")]
    private static partial nint Self();
}
