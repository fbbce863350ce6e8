using KRaftSharp.Client;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>Connections that pass each request to a function of the test, with the port as the broker's id.</summary>
internal sealed class CallbackConnector(Func<int, IApiMessage, Task<BrokerResponse>> receive) : IConnector
{
    /// <summary>Returns a runtime in which every continuation runs inline.</summary>
    public ClientRuntime RuntimeOn(ManualTime time) =>
        new(this, time, 5, TaskCreationOptions.None, static loop => loop());

    public IBrokerChannel Open(BrokerAddress address) => new Channel(receive, address);

    private sealed class Channel(Func<int, IApiMessage, Task<BrokerResponse>> receive, BrokerAddress address)
        : IBrokerChannel
    {
        public BrokerAddress Address => address;

        public int InFlight => 0;

        public Task<BrokerResponse> SendAsync(
            IApiMessage request, VersionRange versions, TimeSpan timeout, bool expectsResponse = true,
            bool endsInline = false) => receive(address.Port, request);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
