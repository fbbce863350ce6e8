using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Tests;

/// <summary>The faults of one or more <see cref="FaultyStore"/> objects. A change applies to later calls.</summary>
internal sealed class StoreFaults
{
    private readonly int[] _calls = new int[Enum.GetValues<StoreCall>().Length];

    /// <summary>The limits of a call's duration. The call takes effect in the middle of it.</summary>
    public (int Min, int Max) DelayMs { get; set; }

    /// <summary>The error of every call, or null.</summary>
    public ObjectStoreError? Outage { get; set; }

    /// <summary>The share of calls that fail without an effect.</summary>
    public double ErrorShare { get; set; }

    /// <summary>The share of calls that take effect and then fail.</summary>
    public double LostShare { get; set; }

    /// <summary>The share of writes and deletions that fail, and take effect <see cref="LateMs"/> later.</summary>
    public double LateShare { get; set; }

    public int LateMs { get; set; } = 1000;

    /// <summary>Runs before a call takes effect, with its key or prefix. It can hold the call, or throw.</summary>
    public Func<StoreCall, string, Task>? Before { get; set; }

    /// <summary>Runs between the effect and the response. It can hold the response, or throw.</summary>
    public Func<StoreCall, string, Task>? After { get; set; }

    public int CountOf(StoreCall call) => Volatile.Read(ref _calls[(int)call]);

    public void Heal() => (DelayMs, Outage, ErrorShare, LostShare, LateShare) = (default, null, 0, 0, 0);

    public void Count(StoreCall call) => Interlocked.Increment(ref _calls[(int)call]);
}
