using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Stores;

/// <summary>The object store of a node, with its connection test at the start (<c>StoreTrial</c>).</summary>
/// <remarks>If the store has never passed the test on this node, a failure probably means a wrong config, so the node
/// joins its cluster only after the test has passed. If the store has passed before, the node does not wait for the
/// test, so it can restart and take writes while the store is down.</remarks>
internal sealed class NodeStore : IDisposable
{
    /// <summary>The file in the metadata directory that names the store which has passed.</summary>
    public const string MarkerFile = "kraftsharp-remote-store";

    private static readonly TimeSpan FirstTrialTimeout = TimeSpan.FromSeconds(60);

    private readonly CancellationTokenSource _stopped = new();
    private readonly StoreServices _services;
    private readonly string _marker;
    private readonly string _trialKey;
    private readonly string? _place;
    private readonly string? _provenPlace;

    /// <exception cref="NodeConfigException">The driver cannot use the config.</exception>
    public NodeStore(NodeConfig node, StoreConfig config, StoreServices services)
    {
        (_services, Layout) = (services, config.Layout);
        _marker = $"{node.MetadataDirectory}/{MarkerFile}";
        _trialKey = $"{Layout.KeyPrefix}kraftsharp/trial-{node.NodeId}";
        _place = config.Address is null ? null : $"{config.Address}/{Layout.KeyPrefix}".TrimEnd('/');
        _provenPlace = services.Storage.FileExists(_marker)
            ? Encoding.UTF8.GetString(services.Storage.ReadAllBytes(_marker)).Trim()
            : null;
        try
        {
            Store = new WatchedStore(services.Open(config.Address, _place != _provenPlace), services.Time);
        }
        catch (FormatException error)
        {
            throw new NodeConfigException($"The object store of tiered storage cannot be opened: {error.Message}.");
        }
    }

    public WatchedStore Store { get; }

    public LayoutOptions Layout { get; }

    /// <summary>False if the config names no store, and the program that embeds the node, such as a test cluster, has
    /// supplied one. Such a store needs no connection test.</summary>
    public bool IsConfigured => _place is not null;

    /// <summary>Ends when the store is disposed.</summary>
    public CancellationToken Stopped => _stopped.Token;

    /// <summary>Completes when the node may join its cluster.</summary>
    /// <exception cref="NodeConfigException">The store is new to this node, and has failed the trial.</exception>
    public async Task StartAsync()
    {
        if (_place is null)
        {
            return;
        }

        if (_place == _provenPlace)
        {
            TryKnownAsync().OwnedBy(error => StoreLogMessages.Failed(_services.Logger, error.Message));
            return;
        }

        try
        {
            await TryAsync().WaitAsync(FirstTrialTimeout, _services.Time);
        }
        catch (Exception error) when (error is ObjectStoreException or TimeoutException)
        {
            string cause = error is TimeoutException ? $"{Store.Name} does not respond" : error.Message;
            throw new NodeConfigException("The object store of tiered storage has failed its connection test. "
                + $"{cause}. Check its URL, its credentials, and the permissions to write, read, list and delete. "
                + "Once a store has passed, this node also starts while it is down.");
        }

        if (_provenPlace is not null)
        {
            StoreLogMessages.Moved(_services.Logger, _provenPlace, _place);
        }

        _services.Storage.WriteAtomically(_marker, Encoding.UTF8.GetBytes(_place + "\n"));
        StoreLogMessages.Passed(_services.Logger, Store.Name);
    }

    /// <summary>Calls the store, so that <see cref="Store"/> learns whether it works. A full probe makes a call of
    /// every kind, and any other probe only reads.</summary>
    public async Task ProbeAsync(bool isFull)
    {
        try
        {
            if (isFull)
            {
                await TryAsync();
                await Store.AbortWritesAsync(_trialKey, DateTimeOffset.UnixEpoch, Stopped);
            }
            else
            {
                await Store.ReadAsync(_trialKey, 0, new byte[1], Stopped);
            }
        }
        catch (ObjectStoreException)
        {
            // WatchedStore has recorded the failure, and StoreMonitor reports it.
        }
    }

    /// <param name="node">The node that uses this store.</param>
    public StoreMonitor MonitorFor(KafkaNode node) => new(this, node, node.TierStats()!, _services.Time);

    public void Dispose()
    {
        _stopped.Cancel();
        Store.Dispose();
    }

    private Task TryAsync() => StoreTrial.RunAsync(Store, _trialKey, (ulong)Random.Shared.NextInt64(), Stopped);

    private async Task TryKnownAsync()
    {
        await TryAsync();
        StoreLogMessages.Passed(_services.Logger, Store.Name);
    }
}

/// <summary>The objects that a <see cref="NodeStore"/> works with.</summary>
/// <param name="Open">Opens the store at an address, or the store of the embedding program if the address is null. The
/// second argument allows the first write to create a missing folder. It is false for the store that has last passed
/// the test on this node.</param>
/// <param name="Storage">The file system of the node's directories.</param>
internal sealed record StoreServices(
    Func<StoreAddress?, bool, IObjectStore> Open, IStorage Storage, TimeProvider Time, ILogger Logger);
