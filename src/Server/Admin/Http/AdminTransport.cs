using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Gives Kestrel the connections of listeners that are bound already.</summary>
internal sealed class AdminTransport(IReadOnlyList<AdminListener> listeners) : IConnectionListenerFactory
{
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(new BoundListener(listeners.First(listener => listener.LocalEndPoint.Equals(endpoint))));

    // A socket that listens for both IPv4 and IPv6 reports an IPv4 address as ::ffff:a.b.c.d. Checks and logs need the
    // plain IPv4 address.
    private static EndPoint? Unmapped(EndPoint? endpoint) =>
        endpoint is IPEndPoint { Address.IsIPv4MappedToIPv6: true } mapped
            ? new IPEndPoint(mapped.Address.MapToIPv4(), mapped.Port)
            : endpoint;

    private sealed class BoundListener(AdminListener listener) : IConnectionListener
    {
        private readonly SocketConnectionContextFactory _contexts = new(
            new SocketConnectionFactoryOptions
            {
                // The default reads 1 MiB ahead on each connection.
                MaxReadBufferSize = HttpTransfers.PieceBytes,
                MaxWriteBufferSize = HttpTransfers.PieceBytes,
            },
            NullLogger.Instance);

        private readonly CancellationTokenSource _unbound = new();

        public EndPoint EndPoint => listener.LocalEndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            using CancellationTokenSource stop =
                CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _unbound.Token);
            try
            {
                while (await listener.Accepted.WaitToReadAsync(stop.Token))
                {
                    if (listener.Accepted.TryRead(out Socket? socket))
                    {
                        ConnectionContext connection = _contexts.Create(socket);
                        connection.LocalEndPoint = Unmapped(connection.LocalEndPoint);
                        connection.RemoteEndPoint = Unmapped(connection.RemoteEndPoint);
                        return connection;
                    }
                }
            }
            catch (OperationCanceledException)
            {
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            _unbound.Cancel();
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync()
        {
            _contexts.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
