using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Benchmarks.Clients;

/// <summary>A producer under measurement.</summary>
internal interface IProduceClient : IAsyncDisposable
{
    /// <summary>Sends the records of its workload and waits until all are acknowledged.</summary>
    Task RunAsync(LatencyHistogram latencies);
}
