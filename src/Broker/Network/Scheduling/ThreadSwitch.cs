using System.Runtime.CompilerServices;

namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>An awaitable that passes the rest of the method to <paramref name="schedule"/>, if there is one.</summary>
internal readonly struct ThreadSwitch(Action<Action>? schedule) : INotifyCompletion
{
    public bool IsCompleted => schedule is null;

    public ThreadSwitch GetAwaiter() => this;

    public void OnCompleted(Action continuation) => schedule!(continuation);

#pragma warning disable CA1822 // The await pattern needs an instance method.
    public void GetResult()
    {
    }
#pragma warning restore CA1822
}
