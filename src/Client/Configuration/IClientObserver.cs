using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client;

/// <summary>Watches all clients of one task, such as a command of the CLI. It can keep them from connecting to a second
/// cluster by mistake, and it learns why they wait, so that it can tell the user.</summary>
/// <remarks>Called on any thread. A client with an observer sends a Metadata request on each new connection, so that
/// <c>Admit</c> can see which cluster it has reached.</remarks>
internal interface IClientObserver
{
    /// <summary>The addresses that have responded to any client of this task.</summary>
    ConcurrentDictionary<BrokerAddress, bool> Responders { get; }

    void OnConnecting(BrokerAddress address);

    /// <summary>Returns null, or the reason why a new connection must not be used.</summary>
    /// <param name="cluster">Null for the listener of a controller, which serves no metadata.</param>
    string? Admit(BrokerAddress address, MetadataResponse? cluster);

    /// <param name="reason">Null if the client was closed before it had a result.</param>
    void OnConnectFailed(BrokerAddress address, string? reason);

    /// <summary>Reports that a client has tried all brokers and bootstrap servers in vain.</summary>
    void OnNoBrokerResponds();

    /// <summary>Reports the last error of an admin call that has been retried for seconds.</summary>
    void OnLongCall(string reason);

    /// <summary>Reports that controller_mutation_rate holds an admin call back. Returns true if the call is to wait
    /// that long even beyond its timeout.</summary>
    bool OnMutationQuota(TimeSpan wait);

    void OnResponse(ClientOptions client, IApiMessage request, IApiMessage response);
}
