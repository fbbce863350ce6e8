using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Network;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Security;

/// <summary>Sends the requests of a <see cref="UserRemoval"/> with the tool's admin client.</summary>
internal sealed class AdminUserCluster(KafkaAdmin admin, CancellationToken cancellation) : IUserCluster
{
    private static readonly TimeSpan BrokerTimeout = TimeSpan.FromSeconds(10);

    private Dictionary<int, BrokerAddress> _addresses = [];

    private AdminCalls Calls => admin.Users.Calls;

    public async Task<IReadOnlyList<int>> ListBrokersAsync()
    {
        _addresses = (await admin.Cluster.DescribeAsync(includeFenced: true, cancellation)).Brokers
            .ToDictionary(broker => broker.Id, broker => broker.Address);
        return [.. _addresses.Keys];
    }

    public Task<T> CallControllerAsync<TResponse, T>(IApiMessage request, Func<TResponse, Outcome<T>> read)
        where TResponse : class, IApiMessage => Calls.AnyAsync(request, read, cancellation);

    // Sends one request directly to the broker's address. The admin client's own calls cannot reach a fenced broker,
    // and would retry at a dead broker until the command's timeout.
    public async Task<Outcome<T>> CallBrokerAsync<TResponse, T>(
        int broker, IApiMessage request, Func<TResponse, Outcome<T>> read)
        where TResponse : class, IApiMessage
    {
        if (!_addresses.TryGetValue(broker, out BrokerAddress address))
        {
            return Outcome.Failed<T>(ErrorCode.ListenerNotFound, "it lacks the listener that this command uses");
        }

        using BrokerResponse response = await Calls.Cluster.ChannelTo(address)
            .SendAsync(request, VersionRange.All, BrokerTimeout).WaitAsync(cancellation);
        return response.Message is TResponse message
            ? read(message)
            : Outcome.Failed<T>(response.TransportError, response.Reason);
    }
}
