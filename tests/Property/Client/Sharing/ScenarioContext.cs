using KRaftSharp.Client;

namespace KRaftSharp.Tests.Property.Client.Sharing;

/// <summary>Queues continuations and runs them in order on the test thread.</summary>
internal sealed class ScenarioContext : SynchronizationContext, ISimulatedContext
{
    private readonly Queue<(SendOrPostCallback Call, object? State)> _posted = [];

    public override void Post(SendOrPostCallback d, object? state) => _posted.Enqueue((d, state));

    public override void Send(SendOrPostCallback d, object? state) => d(state);

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Drains the queue.</summary>
    public void Run()
    {
        while (_posted.TryDequeue(out (SendOrPostCallback Call, object? State) next))
        {
            next.Call(next.State);
        }
    }
}
