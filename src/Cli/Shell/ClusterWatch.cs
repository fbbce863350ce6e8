using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli;

/// <summary>
/// Observes all clients of one command, and collects what they see of addresses, denials and quotas for the error
/// messages. It also rejects a connection to any other cluster than the first one that responded, so that a command
/// never changes two clusters.
/// </summary>
/// <param name="onFound">Receives the id and the address of that cluster, before any other request is sent.</param>
internal sealed class ClusterWatch(Action<string, BrokerAddress> onFound, Action<string> warn) : IClientObserver
{
    // Shorter delays pass unnoticed, and a line for each would only be noise.
    private const int LongThrottleMs = 1000;
    private const int LongQuotaWaitSeconds = 30;

    private readonly Lock _gate = new();
    private readonly Dictionary<BrokerAddress, string> _strangers = [];
    private readonly TaskCompletionSource<string> _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _id;
    private int _longCalls;
    private int _quotaWaits;
    private int _throttles;

    /// <summary>False if the user has limited the command's waits with <c>--timeout-ms</c>.</summary>
    public bool WaitsForQuota { get; init; } = true;

    public AddressFindings Addresses { get; } = new(TimeProvider.System);

    public ConcurrentDictionary<BrokerAddress, bool> Responders { get; } = new();

    public MissingRights Rights { get; } = new();

    /// <summary>True if a quota has delayed the command noticeably.</summary>
    public bool IsThrottled => Volatile.Read(ref _throttles) > 0;

    /// <summary>
    /// Completes with an error message when the command's cluster no longer responds, and another cluster does at one
    /// of its addresses.
    /// </summary>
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

    public bool OnMutationQuota(TimeSpan wait)
    {
        if (Interlocked.Increment(ref _quotaWaits) == 1 || wait.TotalSeconds >= LongQuotaWaitSeconds)
        {
            warn($"the quota controller_mutation_rate delays this command by {Math.Ceiling(wait.TotalSeconds):0} s"
                + (WaitsForQuota ? "; it goes on by itself" : ""));
        }

        return WaitsForQuota;
    }

    public void OnResponse(ClientOptions client, IApiMessage request, IApiMessage response)
    {
        Rights.OnResponse(client, request, response);
        if (response is MetadataResponse cluster)
        {
            Addresses.OnBrokers(cluster);
        }

        if (response is IThrottledResponse { ThrottleTimeMs: >= LongThrottleMs }
                and not (CreateTopicsResponse or CreatePartitionsResponse or DeleteTopicsResponse)
            && Interlocked.Increment(ref _throttles) == 1)
        {
            warn("a quota of this user or client id slows this command down; 'kraftsharp quotas list' shows it");
        }
    }
}
