using System.Text;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Logins;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Protocol;
using KRaftSharp.Tests.Property.Simulation.Clock;

namespace KRaftSharp.Tests.Property.Simulation.Network;

/// <summary>Serves a node's listener with one request pipeline per connection, like the socket listener.</summary>
/// <param name="nextConnectionId">Returns ids that are unique across the listeners of the process.</param>
internal sealed class PipelineListener(NodeListener listener, SimContext life, Func<long> nextConnectionId)
    : ISimListener
{
    /// <summary>The users for connections that begin with a SASL handshake.</summary>
    public ScramUsers? Users { get; init; }

    public ISimSession Accept(Action<byte[]> response, Action close)
    {
        var connection = new ConnectionContext(nextConnectionId(), listener.Name, listener.Kind, "sim");
        return new Session(listener, connection, life, response, close)
        {
            NewLogin = () => new SaslSession(
                [new(Users!.Algorithm.Name, 0, () => new ScramServer(Users, $"{connection.Id}"))], connection,
                listener.Processor, new AuthenticationCounts()),
        };
    }

    private sealed class Session : ISimSession, IResponseSink
    {
        private readonly RequestPipeline _pipeline;
        private readonly Task _mayServe;

        /// <summary>The frames that arrived before the node was ready.</summary>
        private readonly Queue<byte[]> _early = new();
        private readonly SimContext _life;
        private readonly Action<byte[]> _respond;
        private readonly Action _close;
        private ISaslSession? _login;

        public Session(
            NodeListener listener, ConnectionContext connection, SimContext life, Action<byte[]> response, Action close)
        {
            _mayServe = listener.MayServe;
            _life = life;
            _respond = response;
            _close = close;
            _pipeline = new RequestPipeline(listener.Processor, connection, this);
        }

        public required Func<ISaslSession> NewLogin { get; init; }

        public void Receive(byte[] frame)
        {
            // A client id in the form of a principal stands for a login that needs no metadata, such as PLAIN.
            const int ClientIdAt = 10;
            if (frame.AsSpan(ClientIdAt).StartsWith("User:"u8))
            {
                _pipeline.Connection.Principal = Encoding.UTF8.GetString(frame, ClientIdAt, frame[ClientIdAt - 1]);
            }

            if (_mayServe.IsCompleted && _early.Count == 0)
            {
                Serve(frame);
                return;
            }

            _early.Enqueue(frame);
            if (_early.Count == 1)
            {
                _mayServe.GetAwaiter().OnCompleted(TakeEarly);
            }
        }

        public void Closed() => _pipeline.Close();

        public void Send(OutgoingResponse response)
        {
            using (response)
            {
                if (_life.IsAlive)
                {
                    _respond(SimFrames.WithoutLength(response.Frame));
                }
            }
        }

        private void Serve(byte[] frame)
        {
            _login ??= (ApiKey)RequestProcessor.KeyOf(frame) == ApiKey.SaslHandshake ? NewLogin() : null;
            if (_login?.Intercepts(frame) != true)
            {
                _pipeline.Receive(frame);
                return;
            }

            LoginStep step = _login.HandleAsync(frame).AsTask().Result; // SCRAM completes at once
            if (step.Response is { } response && _life.IsAlive)
            {
                _respond(response[sizeof(int)..]);
            }

            if (step.Error is not null)
            {
                CloseConnection();
            }
        }

        private void TakeEarly()
        {
            while (_early.TryDequeue(out byte[]? frame))
            {
                Serve(frame);
            }
        }

        public void CloseConnection()
        {
            _close();
            _pipeline.Close();
        }
    }
}
