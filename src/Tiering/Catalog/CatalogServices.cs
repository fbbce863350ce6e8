using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>The objects that a <see cref="RemoteCatalog"/> works with.</summary>
internal sealed record CatalogServices
{
    public required int BrokerId { get; init; }

    public required CatalogOptions Options { get; init; }

    public required BrokerConnections Peers { get; init; }

    public required IStorage Storage { get; init; }

    /// <summary>The directory of the snapshot.</summary>
    public required string Directory { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    public required Action<Exception> OnFatalError { get; init; }

    /// <summary>Starts work that no caller awaits. The calling thread does not run it.</summary>
    public void Start(Func<Task> work) => RunAsync(work).OwnedBy(OnFatalError);

    /// <summary>Returns the pauses between the attempts of a call to the catalog's topic.</summary>
    public Backoff NewBackoff() => new(Time, firstMs: 20, maxMs: 1000);

    private static async Task RunAsync(Func<Task> work)
    {
        await Task.Yield();
        await work();
    }
}
