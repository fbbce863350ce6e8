using System.Net;
using System.Net.Sockets;

namespace KRaftSharp.Protocol.Connections;

/// <summary>Opens TCP connections to one host and port, for nodes and clients. One call at a time.</summary>
/// <remarks>Every address of the host is tried (KIP-302). The attempts overlap as in RFC 8305, so an address that drops
/// packets costs a short delay instead of the whole timeout.</remarks>
public sealed class Dialer(string host, int port)
{
    // Send TCP keepalives after this idle time, because load balancers drop a connection that is idle for four to six
    // minutes.
    private const int KeepAliveSeconds = 120;
    private const int LinuxSocketLevel = 1;
    private const int LinuxReuseAddress = 2;
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    private IPEndPoint? _last;
    private bool _skipsLast;

    /// <summary>Connects one socket to one address.</summary>
    public Func<Socket, IPEndPoint, CancellationToken, ValueTask> Connect { get; init; } =
        static (socket, target, cancellation) => socket.ConnectAsync(target, cancellation);

    /// <summary>If set, a connect that hangs is joined at this interval by a new name lookup and a new attempt. TCP's
    /// own retries become rare, so they would notice late that the host is back, and never that it has another
    /// address.</summary>
    public TimeSpan? RedialInterval { get; init; }

    /// <summary>True if the caller wants a refusal at once, and tries again by itself after a lost packet. Loopback
    /// loses none, so there this is always assumed.</summary>
    public bool IsProbe { get; init; }

    internal Func<string, Task<IPAddress[]>> Resolve { get; init; } = NameLookups.Shared.ResolveAsync;

    internal Action<Socket> SkipRetransmissions { get; init; } = LocalPorts.SkipRetransmissions;

    /// <summary>Connects for an HTTP client: a <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public static async ValueTask<Stream> DialHttpAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        Dialer dialer = new(context.DnsEndPoint.Host, context.DnsEndPoint.Port);
        return new NetworkStream(await dialer.DialAsync(cancellation), ownsSocket: true);
    }

    /// <summary>Starts the next call with another address, because the node at the last one was of no use.</summary>
    public void SkipAddress() => _skipsLast = true;

    /// <inheritdoc cref="DialAsync(SetupProgress?, CancellationToken)"/>
    public Task<Socket> DialAsync(CancellationToken cancellation) => DialAsync(null, cancellation);

    /// <summary>Returns a socket that is connected to the first address that accepts.</summary>
    /// <exception cref="SocketException">The host is unknown, or all of its addresses failed.</exception>
    public async Task<Socket> DialAsync(SetupProgress? progress, CancellationToken cancellation)
    {
        progress?.Enter(SetupStep.Lookup);
        IPEndPoint[] targets = await ResolveAsync().WaitAsync(cancellation);
        progress?.Enter(SetupStep.Connect);
        if (RedialInterval is not { } interval)
        {
            return await RaceAsync(targets, cancellation);
        }

        using var loser = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<Socket> first = RaceAsync(targets, loser.Token);
        Task<Socket> again = RedialAsync(interval, loser.Token);
        Task<Socket> ended = await Task.WhenAny(first, again);
        loser.Cancel();
        _ = DiscardAsync(ended == first ? again : first);
        return await ended;
    }

    private async Task<Socket> RedialAsync(TimeSpan interval, CancellationToken cancellation)
    {
        Task pause = Task.Delay(interval, cancellation);
        while (true)
        {
            await pause;
            try
            {
                IPEndPoint[] targets = await ResolveAsync().WaitAsync(cancellation);
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
                limit.CancelAfter(interval);
                return await RaceAsync(targets, limit.Token);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                pause = Task.CompletedTask;
            }
            catch (SocketException error) when (error.SocketErrorCode != SocketError.ConnectionRefused)
            {
                pause = Task.Delay(interval, cancellation); // the first attempt may still succeed
            }
        }
    }

    private async Task<Socket> RaceAsync(IPEndPoint[] targets, CancellationToken cancellation)
    {
        using var losers = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Dictionary<Task, int> attempts = [];
        SocketException? failure = null;
        try
        {
            for (int started = 0; started < targets.Length || attempts.Count > 0; started++)
            {
                if (started < targets.Length)
                {
                    attempts.Add(AttemptAsync(targets[started], losers.Token), started);
                }

                TimeSpan delay = started + 1 < targets.Length ? AttemptDelay : Timeout.InfiniteTimeSpan;
                Task ended = await Task.WhenAny([.. attempts.Keys, Task.Delay(delay, losers.Token)]);
                cancellation.ThrowIfCancellationRequested();
                if (!attempts.Remove(ended, out int endedIndex))
                {
                    continue;
                }

                if (ended.Exception?.InnerException is not SocketException error)
                {
                    (_last, _skipsLast) = (targets[endedIndex], false);
                    return await (Task<Socket>)ended;
                }

                // If any address has refused the connection, report that error. It tells the user more than, for
                // example, a missing route to an IPv6 address.
                failure = failure?.SocketErrorCode == SocketError.ConnectionRefused ? failure : error;
            }

            throw failure ?? new SocketException((int)SocketError.HostNotFound);
        }
        finally
        {
            losers.Cancel();
            foreach (Task attempt in attempts.Keys)
            {
                _ = DiscardAsync(attempt);
            }
        }
    }

    private static async Task DiscardAsync(Task attempt)
    {
        await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully)
        {
            (await (Task<Socket>)attempt).Dispose();
        }
    }

    private async Task<IPEndPoint[]> ResolveAsync()
    {
        try
        {
            IPAddress[] addresses = IPAddress.TryParse(host, out IPAddress? literal) ? [literal] : await Resolve(host);
            return InTurn(
                [.. addresses.Select(one => new IPEndPoint(one.IsIPv4MappedToIPv6 ? one.MapToIPv4() : one, port))]);
        }
        catch (ArgumentException)
        {
            return []; // an advertised host or port that cannot exist
        }
    }

    // Puts the address of the last connection first, or the one after it if SkipAddress was called. Name servers rotate
    // their answers, so the addresses are sorted here. Otherwise some might never get a turn.
    private IPEndPoint[] InTurn(IPEndPoint[] targets)
    {
        if (_last is not { } last || Array.IndexOf(targets, last) < 0)
        {
            return targets;
        }

        IPEndPoint[] ring = [.. targets.Distinct().OrderBy(target => target.ToString(), StringComparer.Ordinal)];
        int first = Array.IndexOf(ring, last) + (_skipsLast ? 1 : 0);
        return [.. ring[first..], .. ring[..first]];
    }

    private async Task<Socket> AttemptAsync(IPEndPoint target, CancellationToken cancellation)
    {
        Socket socket = new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        bool isKept = false;
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            if (OperatingSystem.IsLinux())
            {
                // Lets a listener bind this socket's local port, also during TIME_WAIT.
                socket.SetRawSocketOption(LinuxSocketLevel, LinuxReuseAddress, BitConverter.GetBytes(1));
            }

            if (IsProbe || IPAddress.IsLoopback(target.Address))
            {
                SkipRetransmissions(socket);
            }

            await Connect(socket, target, cancellation);
            var local = (IPEndPoint)socket.LocalEndPoint!;
            // Do not keep a local port that ends in 8080, 9092 or 9093. The nodes of scripts/cluster.sh listen on such
            // ports, and Linux also hands them to outgoing connections.
            isKept = local.Port % 10_000 is not (8080 or 9092 or 9093) && !local.Equals(target);
            if (isKept)
            {
                return socket;
            }

            socket.LingerState = new LingerOption(enable: true, seconds: 0);
            return local.Equals(target)
                ? throw new SocketException((int)SocketError.ConnectionRefused) // connected to itself: no listener
                : await AttemptAsync(target, cancellation); // gets another port, because this one is still open
        }
        finally
        {
            if (!isKept)
            {
                socket.Dispose();
            }
        }
    }
}
