using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli;

/// <summary>Follows the clients of a command, and keeps them with the cluster that the first one has met.</summary>
/// <param name="onFound">Receives the id and the address of that cluster, before any other request is sent.</param>
internal sealed class ClusterWatch(Action<string, BrokerAddress> onFound, Action<string> warn) : IClientObserver
{
    private readonly Lock _gate = new();
    private readonly Dictionary<BrokerAddress, string> _strangers = [];
    private readonly TaskCompletionSource<string> _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _id;
    private int _longCalls;

    public AddressFindings Addresses { get; } = new(TimeProvider.System);

    public MissingRights Rights { get; } = new();

    /// <summary>Completes with a message when only another cluster responds.</summary>
    public Task<string> Replaced => _replaced.Task;

    public void OnConnecting(BrokerAddress address) => Addresses.OnConnecting(address);

    public string? Admit(BrokerAddress address, MetadataResponse? cluster)
    {
        lock (_gate)
        {
            if (cluster?.ClusterId is { Length: > 0 } id)
            {
                if (_id is null)
                {
                    _id = id;
                    onFound(id, address);
                }
                else if (id != _id)
                {
                    _strangers[address] = id;
                    return $"it belongs to cluster {id}, not to {_id}";
                }
            }

            _strangers.Remove(address);
        }

        Addresses.OnConnected(address, cluster);
        return null;
    }

    public void OnConnectFailed(BrokerAddress address, string? reason) => Addresses.OnConnectFailed(address, reason);

    public void OnNoBrokerResponds()
    {
        lock (_gate)
        {
            if (_strangers.FirstOrDefault() is (var address, { } id))
            {
                _replaced.TrySetResult(
                    $"the command began with cluster {_id}, but now only cluster {id} responds, at {address}");
            }
        }
    }

    public void OnLongCall(string reason)
    {
        if (Interlocked.Increment(ref _longCalls) == 1)
        {
            warn($"still trying: {reason}");
        }
    }

    public void OnResponse(ClientOptions client, IApiMessage request, IApiMessage response)
    {
        Rights.OnResponse(client, request, response);
        if (response is MetadataResponse cluster)
        {
            Addresses.OnBrokers(cluster);
        }
    }
}
