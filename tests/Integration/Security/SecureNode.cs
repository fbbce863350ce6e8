using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Server.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>A node with a common secured server.properties and stores from keytool. Collects its log output.</summary>
internal sealed class SecureNode : IAsyncDisposable, ILoggerFactory, ILogger
{
    public const string Modules = "org.apache.kafka.common.security.";

    public static readonly string Stores =
        Portable.Slashes(Repository.PathOf("tests/Unit/Protocol/Security/Stores"));

    private static readonly string Common = $"""
        process.roles=broker,controller
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=CONTROLLER:SASL_SSL,SASL_SSL:SASL_SSL,SSL:SSL
        inter.broker.listener.name=SASL_SSL
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
        sasl.mechanism.inter.broker.protocol=PLAIN
        sasl.mechanism.controller.protocol=PLAIN
        listener.name.sasl_ssl.plain.sasl.jaas.config={Modules}plain.PlainLoginModule required \
          username="admin" password="secret" user_admin="secret" user_alice="pw";
        listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={Modules}scram.ScramLoginModule required;
        listener.name.controller.sasl.enabled.mechanisms=PLAIN
        listener.name.controller.plain.sasl.jaas.config={Modules}plain.PlainLoginModule required \
          username="admin" password="secret" user_admin="secret";
        ssl.keystore.location={Stores}/server.jks
        ssl.keystore.password=changeit
        ssl.key.password=keypw12
        ssl.truststore.location={Stores}/trust.jks
        ssl.truststore.password=changeit
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:admin
        connection.failed.authentication.delay.ms=1
        """;

    private readonly string _directory = Portable.NewFolder("kraftsharp-test-");
    private Exception? _fatal;

    public KafkaServer Server { get; private set; } = null!;

    public ConcurrentQueue<string> Lines { get; } = [];

    /// <summary>The principal of each request of a test that reached a handler.</summary>
    public ConcurrentQueue<string> Principals { get; } = [];

    public static async Task<SecureNode> StartAsync(string lines = "", int id = 1, int[]? controllerPorts = null)
    {
        Require.Keys();
        SecureNode node = new();
        controllerPorts ??= [TestServer.FreePort()];
        int own = controllerPorts.ElementAtOrDefault(id - 1);
        NodeConfig config = NodeConfig.Parse(PropertyText.Parse($"""
            node.id={id}
            log.dirs={node._directory}
            listeners=SASL_SSL://127.0.0.1:0,SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:{own}
            controller.quorum.voters={string.Join(',', controllerPorts.Select((at, i) => $"{i + 1}@127.0.0.1:{at}"))}
            {Common}
            {lines}
            """));
        StorageFormatter.Format(new DiskStorage(), config, new StorageFormat(
            "secure", [.. Bootstrap.LatestProduction, ScramArgument.Parse("SCRAM-SHA-512=[name=sam,password=pw]")]));
        node.Server = new KafkaServer(config, node, error => node._fatal = error, null, ServerServices.None with
        {
            Intercept = (context, request, handler) =>
            {
                if (context.ClientId == "test")
                {
                    node.Principals.Enqueue(context.Principal);
                }

                return handler.HandleAsync(context, request);
            },
        });
        Exception? error = await Record.ExceptionAsync(node.Server.StartAsync);
        Assert.True(error is null, $"{error}\n{string.Join('\n', node.Lines.Take(30))}");
        return node;
    }

    /// <summary>Sends a request. Returns false if the node closes the connection instead of responding.</summary>
    public static async Task<bool> IsServedAsync(RawConnection connection) =>
        await Record.ExceptionAsync(() => connection.SendAsync(RawConnection.Encode(new MetadataRequest(), 12))) is null
        && await connection.ReceiveAsync() is not null;

    public static async Task<long> LogInAsync(RawConnection connection, ISaslClient client)
    {
        const int Id = NegotiatedVersions.HandshakeCorrelationId;
        return await SaslLogin.RunAsync(
            async (request, version) =>
                ResponseFrame.Decode(await ExchangeAsync(request, version), request.Key, version, Id)!,
            await NegotiatedVersions.RequestAsync(3, ExchangeAsync), client, default);

        async Task<byte[]> ExchangeAsync(IApiMessage request, short version)
        {
            await connection.SendAsync(RawConnection.Encode(request, version, Id));
            return await connection.ReceiveAsync() ?? throw new IOException($"no response to {request.Key}");
        }
    }

    public async Task<RawConnection> ConnectAsync(string listener = "SASL_SSL", params X509Certificate2[] chain)
    {
        RawConnection connection = await RawConnection.OpenAsync(Server.Ports[listener]);
        await connection.StartTlsAsync(new SslClientAuthenticationOptions
        {
            AllowTlsResume = false,
            CertificateChainPolicy = CertificateTrust.PolicyOf([]),
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            ClientCertificateContext =
                chain is [var own, .. var rest] ? SslStreamCertificateContext.Create(own, [.. rest], true) : null,
        });
        return connection;
    }

    public async Task<RawConnection> LogInAsync(ISaslClient? client = null)
    {
        RawConnection connection = await ConnectAsync();
        await LogInAsync(connection, client ?? new PlainClient("admin", "secret"));
        return connection;
    }

    /// <summary>Returns the principal with which a connection is served, or null. Closes the connection.</summary>
    public async Task<string?> PrincipalAsync(Task<RawConnection> connect)
    {
        using RawConnection connection = await connect;
        return await IsServedAsync(connection) ? Principals.Last() : null;
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
        Assert.Null(_fatal);
        Assert.DoesNotContain(Lines, line => line.Contains("secret") || line.Contains("changeit"));
    }

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    void IDisposable.Dispose() => Lines.Clear();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => Lines.Enqueue(formatter(state, exception));
}
