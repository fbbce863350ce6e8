using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Logins;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>The limits for connections that have not logged in.</summary>
[Trait("Category", "Slow")]
public sealed class BeforeLoginTests
{
    private const int MaxPending = 8;
    private const int MaxFrameBytes = 512 * 1024;

    [Theory]
    [InlineData("SASL_PLAINTEXT")]
    [InlineData("SASL_SSL")]
    public async Task GeneratedInput_StaysWithinTheLimits_AndReachesNoHandler(string protocol)
    {
        await using SecureNode node = await StartAsync(protocol);
        RequestMemory memory = new(ListenerKind.Broker, TimeProvider.System);
        await using SocketListener listener = Listen(node, memory, TimeProvider.System);
        bool usesTls = protocol == "SASL_SSL";
        using RawConnection other = await ConnectAsync(listener, usesTls);
        await SecureNode.LogInAsync(other, new PlainClient("alice", "pw"));
        List<RawConnection> open = [];
        for (int seed = 0; seed < 120; seed++)
        {
            open.Add(await ConnectAsync(listener, usesTls && seed % 2 == 0));
            Exception? error = await Record.ExceptionAsync(() => open[^1].SendAsync(Generate(new Random(seed))));
            Assert.True(error is null or IOException or SocketException, $"seed {seed}: {error}");

            Assert.True(await SecureNode.IsServedAsync(other));

            // Two connections may be large, and buffers are rounded up to a power of two.
            await Wait.UntilAsync(() => listener.ConnectionCount <= MaxPending + 1
                && memory.UsedBytes <= (MaxPending * ListenerLogins.OrdinaryBytes) + (2 * 2 * MaxFrameBytes));
        }

        Assert.Equal(Enumerable.Repeat("User:alice", 120), node.Principals);
        using RawConnection user = await ConnectAsync(listener, usesTls);
        await SecureNode.LogInAsync(user, new PlainClient("alice", "pw"));
        Assert.True(await SecureNode.IsServedAsync(user));
        Assert.Equal(2, listener.Authentications.Successful);
        open.ForEach(connection => connection.Dispose());
        await Wait.UntilAsync(() => listener.ConnectionCount == 2 && memory.UsedBytes == 0);
    }

    [Fact]
    public async Task Login_TooSlowOrTooManyMessages_IsClosedWhileUsersStay()
    {
        await using SecureNode node = await SecureNode.StartAsync();
        using TestClock clock = new(DateTimeOffset.UtcNow);
        await using SocketListener listener = Listen(node, new RequestMemory(ListenerKind.Broker, clock), clock);
        using RawConnection silent = await ConnectAsync(listener, usesTls: false);
        using RawConnection afterTls = await ConnectAsync(listener, usesTls: true);
        using RawConnection user = await ConnectAsync(listener, usesTls: true);
        await SecureNode.LogInAsync(user, new PlainClient("alice", "pw"));
        await clock.AdvanceAsync(TimeSpan.FromSeconds(31));
        Assert.Null(await silent.ReceiveAsync());
        Assert.Null(await afterTls.ReceiveAsync());
        Assert.True(await SecureNode.IsServedAsync(user));

        using RawConnection talker = await node.ConnectAsync();
        for (int sent = 1; sent <= SaslSession.MaxFramesPerLogin + 1; sent++)
        {
            await talker.SendAsync(RawConnection.Encode(new ApiVersionsRequest { ClientSoftwareName = "?" }, 3));
            Assert.Equal(sent > SaslSession.MaxFramesPerLogin, await talker.ReceiveAsync() is null);
        }
    }

    [Theory]
    [InlineData("SASL_PLAINTEXT")]
    [InlineData("SASL_SSL")]
    public async Task UnfinishedFrames_TooLargeOrTooMany_AreClosed(string protocol)
    {
        await using SecureNode node = await StartAsync(protocol);
        await using SocketListener listener =
            Listen(node, new RequestMemory(ListenerKind.Broker, TimeProvider.System), TimeProvider.System);
        using RawConnection oversized = await SendAsync(MaxFrameBytes + 1, 16);
        Assert.Null(await oversized.ReceiveAsync());

        RawConnection[] large = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => SendAsync(MaxFrameBytes, ListenerLogins.OrdinaryBytes)));

        await Wait.UntilAsync(() => listener.Authentications.Failed == 2 && listener.ConnectionCount == 2);
        Array.ForEach(large, connection => connection.Dispose());

        async Task<RawConnection> SendAsync(int declaredBytes, int sentBytes)
        {
            RawConnection connection = await ConnectAsync(listener, protocol == "SASL_SSL");
            byte[] bytes = new byte[sentBytes];
            RawConnection.Encode(new ApiVersionsRequest(), 0).AsSpan(0, 16).CopyTo(bytes);
            BinaryPrimitives.WriteInt32BigEndian(bytes, declaredBytes);
            Assert.True(await Record.ExceptionAsync(() => connection.SendAsync(bytes)) is null or IOException);
            return connection;
        }
    }

    [Theory]
    [InlineData("SASL_PLAINTEXT")]
    [InlineData("SASL_SSL")]
    public async Task LoginThreads_Stalled_DelayOnlyLogins(string protocol)
    {
        await using SecureNode node = await StartAsync(protocol);
        TaskCompletionSource<Action>? holdsNext = null;
        (int running, bool usesTls) = (0, protocol == "SASL_SSL");
        await using SocketListener listener = Listen(
            node, new RequestMemory(ListenerKind.Broker, TimeProvider.System), TimeProvider.System,
            new NodeScheduler(TimeProvider.System, Start, 1, 1));
        using RawConnection user = await ConnectAsync(listener, usesTls);
        await SecureNode.LogInAsync(user, new PlainClient("alice", "pw"));
        await Wait.UntilAsync(() => Volatile.Read(ref running) == 0);

        TaskCompletionSource<Action> held = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Volatile.Write(ref holdsNext, held);
        Task<RawConnection> connect = ConnectAsync(listener, usesTls);
        Task login = usesTls ? connect : SecureNode.LogInAsync(await connect, new PlainClient("alice", "pw"));

        Assert.Same(held.Task, await Task.WhenAny(login, held.Task));
        Assert.True(await SecureNode.IsServedAsync(user));
        Assert.False(login.IsCompleted);
        Start(await held.Task);
        await login;
        (await connect).Dispose();

        void Start(Action work)
        {
            if (Volatile.Read(ref holdsNext)?.TrySetResult(work) != true)
            {
                Interlocked.Increment(ref running);
                NodeScheduler.RunInPool(work + (() => Interlocked.Decrement(ref running)));
            }
        }
    }

    [Fact]
    public void PendingLogins_OneAddressFillsThem_DisplacesOnlyItsOwn()
    {
        List<int> evicted = [];
        PendingLogins pending = new(3);
        foreach (int i in Enumerable.Range(0, 6))
        {
            pending.Add(i == 0 ? "user" : "flood", () => evicted.Add(i));
        }

        Assert.Equal([1, 2, 3], evicted);
    }

    [Fact]
    public async Task LargeMessages_WellBelowTheMaximum_FitInGreaterNumber()
    {
        await using SecureNode node = await StartAsync("SASL_PLAINTEXT");
        RequestMemory memory = new(ListenerKind.Broker, TimeProvider.System);
        await using SocketListener listener = Listen(node, memory, TimeProvider.System);
        byte[] frame = RawConnection.Encode(new SaslAuthenticateRequest { AuthBytes = new byte[80_000] }, 1);
        List<RawConnection> open = [];
        while (open.Count < MaxPending)
        {
            open.Add(await ConnectAsync(listener, usesTls: false));
            await open[^1].SendAsync(RawConnection.Encode(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1));
            await open[^1].ReceiveAsync();
            await open[^1].SendAsync(frame[..^1]);
        }

        foreach (RawConnection connection in open)
        {
            await connection.SendAsync(frame[^1..]);
            Assert.NotNull(await connection.ReceiveAsync());
            connection.Dispose();
        }
    }

    private static Task<SecureNode> StartAsync(string protocol) => SecureNode.StartAsync(
        $"listener.security.protocol.map=CONTROLLER:SASL_SSL,SASL_SSL:{protocol},SSL:SSL\n"
        + $"kraftsharp.authentication.max.pending={MaxPending}\nkraftsharp.authentication.timeout.ms=3600000");

    private static byte[] Generate(Random random)
    {
        byte[] noise = new byte[random.Next(2) == 0 ? random.Next(5, 99) : random.Next(300_000, MaxFrameBytes)];
        random.NextBytes(noise);
        byte[] unfinished = [.. noise];
        BinaryPrimitives.WriteInt32BigEndian(
            unfinished, random.GetItems([MaxFrameBytes, MaxFrameBytes, 1 << 26], 1)[0]);
        byte[][] parts =
        [
            noise, unfinished, unfinished, unfinished, [0x16, 3, 3, 0x3F, 0, .. noise],
            RawConnection.Encode(new ApiVersionsRequest(), 0),
            RawConnection.Encode(new MetadataRequest(), 12),
            RawConnection.Encode(new SaslAuthenticateRequest { AuthBytes = noise }, 2),
            RawConnection.Encode(new SaslAuthenticateRequest { AuthBytes = "n,,n=sam,r=1"u8.ToArray() }, 1),
        ];
        SaslHandshakeRequest handshake = new() { Mechanism = random.Next(2) == 0 ? "PLAIN" : "SCRAM-SHA-512" };
        byte[] bytes = random.Next(2) == 0 ? [] : RawConnection.Encode(handshake, (short)random.Next(2));
        bytes = random.GetItems(parts, random.Next(1, 4)).Aggregate(bytes, (all, part) => [.. all, .. part]);
        bytes[random.Next(Math.Min(bytes.Length, 60))] ^= (byte)(random.Next(4) == 0 ? random.Next(256) : 0);
        return bytes;
    }

    private static async Task<RawConnection> ConnectAsync(SocketListener listener, bool usesTls)
    {
        RawConnection connection = await RawConnection.OpenAsync(listener.Port);
        if (usesTls)
        {
            var trusted = KeyStores.ReadTrust(File.ReadAllBytes($"{SecureNode.Stores}/trust.pem"), null);
            await connection.StartTlsAsync(
                new() { TargetHost = "localhost", CertificateChainPolicy = CertificateTrust.PolicyOf(trusted) });
        }

        return connection;
    }

    // A second socket for the node's SASL listener, with the test's memory and clock.
    private static SocketListener Listen(
        SecureNode node, RequestMemory memory, TimeProvider time, NodeScheduler? scheduler = null)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        ConnectionQuota quota = new(new ConnectionRates(Quorum.Quotas.QuotaWindows.OfSeconds(11, 1), null), null);
        ListenerServices services = new(new ListenerLimits(), memory, quota, time, NullLogger.Instance);
        SocketListener listener = new(
            node.Server.Node.Listeners[0], socket, services with { Scheduler = scheduler ?? services.Scheduler },
            node.Server.Security.Of("SASL_SSL"));
        listener.Start();
        return listener;
    }
}
