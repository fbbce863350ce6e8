using System.Collections.Concurrent;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Testing.Nodes;

/// <summary>Raises the minimum of the thread pool with the number of running clusters. Thread-safe.</summary>
/// <remarks>The nodes share the pool with the application, and a consumer of Confluent.Kafka blocks its thread. Above
/// its minimum, the pool adds only about two threads a second.</remarks>
internal sealed class SpareThreads : IDisposable
{
    private const int OfProcess = 24;
    private const int OfCluster = 8;

    private static readonly ConcurrentDictionary<SpareThreads, bool> Running = new();

    public SpareThreads()
    {
        Running[this] = true;
        ServerRun.RaiseMinThreads(OfProcess + (OfCluster * Running.Count));
    }

    public void Dispose() => Running.TryRemove(this, out _);
}
