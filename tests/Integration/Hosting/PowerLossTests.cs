using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Security;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>All nodes of a Green cluster are killed, and start again with nothing but their disks.</summary>
[Trait("Category", "Slow")]
public sealed class PowerLossTests : IAsyncDisposable
{
    private const string OAuthEntry =
        $"{FileCluster.Modules}oauthbearer.OAuthBearerLoginModule required clientId=admin clientSecret=a;";

    private static readonly LocalAuthority Authority = LocalAuthority.Create();

    // The keys whose default is null, or whose neighbouring value breaks another rule or costs too much in a test.
    private static readonly Dictionary<string, string> Values = new()
    {
        ["log.retention.ms"] = "86400000",
        ["log.retention.bytes"] = "2000000000",
        ["log.local.retention.bytes"] = "1000000000",
        ["log.local.retention.ms"] = "3600000",
        ["log.flush.interval.ms"] = "60000",
        ["log.roll.ms"] = "86400000",
        ["log.roll.jitter.ms"] = "1000",
        ["log.preallocate"] = "false",
        ["max.connections.per.ip.overrides"] = "localhost:1000",
        ["compression.type"] = "lz4",
        ["sasl.jaas.config"] = "Module required;",
        ["sasl.kerberos.service.name"] = "kafka",
        ["ssl.provider"] = "SunJSSE",
        ["ssl.secure.random.implementation"] = "DRBG",
    };

    private readonly FileCluster _cluster = new(3);
    private readonly MockProvider _provider = new();
    private readonly TestKdc _kdc = new();

    private string Store => $"{_cluster.Folder}/store";

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _provider.Dispose();
        _kdc.Dispose();
    }

    [Theory]
    [InlineData("certificates")]
    [InlineData("PLAIN")]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("SCRAM-SHA-512")]
    [InlineData("OAUTHBEARER")]
    [InlineData("GSSAPI")]
    public async Task GreenCluster_WithEveryDynamicSetting_ServesItsRecordsAgain(string login)
    {
        Require.KeyTabs();
        Require.All(login == "GSSAPI" ? TestKdc.Missing : null);
        await ConfigureAsync(login);
        await _cluster.FoundAsync();
        await _cluster.UntilAsync("topics create orders --partitions 1 --replication-factor 3 --if-not-exists");
        Assert.Equal(0, (await _cluster.RunAsync("produce orders", "before\n")).Code);
        await SetEveryDynamicSettingAsync();
        await _cluster.UntilAsync("cluster health");

        await _cluster.KillAsync();
        if (_cluster.Nodes[0].Variables is null)
        {
            List<string> warnings = [];
            ServerCheck.Run(_cluster.Nodes[0].ReadConfig(), warnings.Add);
            Assert.Contains(warnings, line => line.StartsWith("the node needs the dynamic", StringComparison.Ordinal));
        }

        _provider.IsDown = true;
        _kdc.Stop();
        Directory.Move(Store, $"{Store}.away");
        await (login is "OAUTHBEARER" or "GSSAPI" ? StartBeforeTheProviderAsync(login) : StartWithoutProviderAsync());

        // A record for acks=all proves the logins between the brokers, because min.insync.replicas is 2 now.
        await _cluster.UntilAsync("topics list --under-replicated", run => run is { Code: 0, Output: "" });
        Assert.Equal(0, (await _cluster.RunAsync("produce orders", "after\n")).Code);
        ToolRun read = await _cluster.SucceedAsync("consume orders --from-beginning --until-end");
        Assert.Equal("before\nafter\n", read.Output);
        _provider.IsDown = false;
        foreach (FileNode node in _cluster.Nodes)
        {
            await Wait.UntilAsync(async () => await TryTokenAsync(node) is null);
        }
    }

    [Fact]
    public async Task ScramUser_DeletedWhileANodeWasDown_GetsOnlyElectionRequestsUntilTheNodeKnows()
    {
        const string Protocols = "CLIENT:PLAINTEXT,BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT";
        _cluster.Edit($"listener.security.protocol.map={Protocols}\n{FileCluster.Scram("SCRAM-SHA-512")}");
        await _cluster.FoundAsync();
        FileNode stale = _cluster.Nodes[2];
        Assert.Equal(0, (await _cluster.RunAsync("users set gone", "pw\n")).Code);
        await Wait.UntilAsync(async () => await Record.ExceptionAsync(() => CheckLoginAsync(stale.BrokerPort)) is null);
        await stale.KillAsync();
        await _cluster.UntilAsync("users delete gone", run => run.Code == 0 || run.Error.Contains("NOT_FOUND"));
        await _cluster.KillAsync();

        Task started = stale.StartAsync();
        RawConnection? early = null;
        await Wait.UntilAsync(async () =>
            await Record.ExceptionAsync(async () => early = await LogInAsync(stale.ControllerPort)) is null);
        using RawConnection kept = early!;
        Assert.True(await IsServedAsync(kept, new ApiVersionsRequest()));
        using RawConnection other = await LogInAsync(stale.ControllerPort);
        Assert.False(await IsServedAsync(other, new DescribeUserScramCredentialsRequest()));
        Task<RawConnection> atBroker = LogInAsync(stale.BrokerPort); // the listener reads it when the node is current

        await _cluster.ServingAsync(Task.WhenAll(started, _cluster.Nodes[0].StartAsync()));
        await Assert.ThrowsAsync<SaslException>(() => atBroker);
        Assert.False(await IsServedAsync(kept, new ApiVersionsRequest()));
        await Assert.ThrowsAsync<SaslException>(() => CheckLoginAsync(stale.ControllerPort));

        static async Task CheckLoginAsync(int port) => (await LogInAsync(port)).Dispose();

        static async Task<RawConnection> LogInAsync(int port)
        {
            RawConnection connection = await RawConnection.OpenAsync(port);
            await SecureNode.LogInAsync(connection, new ScramClient(ScramAlgorithm.Sha512, "gone", "pw"));
            return connection;
        }

        static async Task<bool> IsServedAsync(RawConnection connection, IApiMessage request)
        {
            await connection.SendAsync(RawConnection.Encode(request, 0));
            return await connection.ReceiveAsync() is not null;
        }
    }

    /// <summary>Returns a valid value that differs from the default wherever a number or a flag allows that.</summary>
    private static string ValueOf(ConfigKey key)
    {
        string[] candidates = Values.TryGetValue(key.Name, out string? chosen) ? [chosen] : key.Type switch
        {
            ConfigType.Boolean => [key.Default == "true" ? "false" : "true"],
            ConfigType.Int or ConfigType.Long or ConfigType.Short => [Beside(1), Beside(-1)],
            _ => [],
        };
        return candidates.FirstOrDefault(text => key.Check(text) is null) ?? key.Default
            ?? throw new InvalidOperationException($"add a value for {key.Name}");

        string Beside(int step) =>
            (decimal.Parse(key.Default!, CultureInfo.InvariantCulture) + step).ToString(CultureInfo.InvariantCulture);
    }

    private async Task ConfigureAsync(string login)
    {
        (string certificate, string key) = Authority.Issue("node", ["127.0.0.1"], days: 365);
        await File.WriteAllTextAsync($"{_cluster.Folder}/old.pem", key + certificate);
        await File.WriteAllTextAsync($"{_cluster.Folder}/old-ca.pem", Authority.CertificatePem);
        string protocol = login == "certificates" ? "SSL" : "SASL_SSL";
        _cluster.Edit($"""
            listener.security.protocol.map=CLIENT:PLAINTEXT,TOKENS:SASL_PLAINTEXT,\
              BROKERS:{protocol},CONTROLLER:{protocol}
            ssl.keystore.type=PEM
            ssl.keystore.location={_cluster.Folder}/old.pem
            ssl.truststore.type=PEM
            ssl.truststore.location={_cluster.Folder}/old-ca.pem
            listener.name.tokens.sasl.enabled.mechanisms=OAUTHBEARER
            listener.name.tokens.oauthbearer.sasl.jaas.config={OAuthEntry}
            sasl.oauthbearer.jwks.endpoint.url={_provider.Url}keys
            sasl.oauthbearer.token.endpoint.url={_provider.Url}token
            sasl.oauthbearer.expected.audience=kafka
            sasl.oauthbearer.expected.issuer=idp
            remote.log.storage.system.enable=true
            kraftsharp.remote.storage.url=file://{Store}
            rlmm.config.remote.log.metadata.topic.num.partitions=1
            """);
        _cluster.Edit(login switch
        {
            "certificates" => "ssl.client.auth=required",
            "PLAIN" => FileCluster.Sasl(
                login, $"{FileCluster.Modules}plain.PlainLoginModule required username=a password=b user_a=b;"),
            "OAUTHBEARER" => FileCluster.Sasl(login, OAuthEntry),
            "GSSAPI" => $"{FileCluster.Sasl(login, _kdc.JaasEntry)}\nsasl.kerberos.service.name=kafka",
            _ => FileCluster.Scram(login),
        });
        foreach (FileNode node in _cluster.Nodes)
        {
            node.Edit($"listeners={FileCluster.ListenersOf(node)},TOKENS://127.0.0.1:{node.OtherPort}");

            // A process has one Kerberos identity, and another test uses that of this process.
            node.Variables = login == "GSSAPI" ? new() { ["KRB5_CONFIG"] = _kdc.ConfigFile } : null;
        }

        await (login == "GSSAPI" ? _kdc.StartAsync() : Task.CompletedTask);
    }

    /// <summary>Also replaces both stores of both listeners, and deletes those that the files name.</summary>
    private async Task SetEveryDynamicSettingAsync()
    {
        Dictionary<string, string> stores = await NewStoresAsync();
        ConfigKey[] others =
        [
            .. BrokerConfigs.Dynamic.All.Where(key => key.Name != "ssl.engine.factory.class" // takes no value here
                && !stores.Keys.Any(name => name.EndsWith($".{key.Name}", StringComparison.Ordinal))),
        ];
        await using KafkaAdmin admin =
            KafkaAdmin.Create(new AdminOptions { BootstrapServers = $"127.0.0.1:{_cluster.Nodes[0].ClientPort}" });
        await admin.Configs.AlterAsync(
            ConfigResource.AllBrokers,
            others.Where(key => key.UpdateMode == UpdateMode.ClusterWide)
                .Select(key => ConfigChange.Set(key.Name, ValueOf(key))));
        foreach (FileNode node in _cluster.Nodes)
        {
            IReadOnlyDictionary<string, string> file = node.ReadConfig().Properties;
            await admin.Configs.AlterAsync(
                ConfigResource.Broker(node.Id),
                others.Where(key => key.UpdateMode == UpdateMode.PerBroker)
                    .Select(key => ConfigChange.Set(key.Name, file.GetValueOrDefault(key.Name) ?? ValueOf(key)))
                    .Concat(stores.Select(one => ConfigChange.Set(one.Key, one.Value))));
            await _cluster.UntilAsync($"configs describe broker {node.Id}", run => run.Output.Contains("new.p12"));
        }

        File.Delete($"{_cluster.Folder}/old.pem");
        File.Delete($"{_cluster.Folder}/old-ca.pem");
    }

    private async Task<Dictionary<string, string>> NewStoresAsync()
    {
        (string certificate, string key) = Authority.Issue("node", ["127.0.0.1"], days: 365);
        using X509Certificate2 own = X509Certificate2.CreateFromPem(certificate, key);
        using X509Certificate2 authority = X509Certificate2.CreateFromPem(Authority.CertificatePem);
        await File.WriteAllBytesAsync($"{_cluster.Folder}/new.p12", own.Export(X509ContentType.Pkcs12, "one"));
        await File.WriteAllBytesAsync($"{_cluster.Folder}/ca.p12", authority.Export(X509ContentType.Pkcs12, "two"));
        return new()
        {
            ["listener.name.controller.ssl.keystore.type"] = "PKCS12",
            ["listener.name.controller.ssl.keystore.location"] = $"{_cluster.Folder}/new.p12",
            ["listener.name.controller.ssl.keystore.password"] = "one",
            ["listener.name.controller.ssl.key.password"] = "one",
            ["listener.name.controller.ssl.truststore.type"] = "PKCS12",
            ["listener.name.controller.ssl.truststore.location"] = $"{_cluster.Folder}/ca.p12",
            ["listener.name.controller.ssl.truststore.password"] = "two",
            ["listener.name.brokers.ssl.keystore.location"] = "",
            ["listener.name.brokers.ssl.keystore.key"] = key,
            ["listener.name.brokers.ssl.keystore.certificate.chain"] = certificate,
            ["listener.name.brokers.ssl.truststore.location"] = "",
            ["listener.name.brokers.ssl.truststore.certificates"] = Authority.CertificatePem,
        };
    }

    private async Task StartWithoutProviderAsync()
    {
        await _cluster.StartAsync();
        await _cluster.UntilAsync("cluster health", run => run.Output.Contains("has no keys yet"));
    }

    /// <summary>The nodes cannot log in to each other without their provider, so they must outwait it.</summary>
    private async Task StartBeforeTheProviderAsync(string login)
    {
        _cluster.Edit("initial.broker.registration.timeout.ms=1");
        Task[] starts = [.. _cluster.Nodes.Select(node => node.StartAsync())];
        Task<Task> first = Task.WhenAny(starts);
        await Wait.UntilAsync(
            () => first.IsCompleted || _cluster.Nodes.All(NamesItsProvider), () => _cluster.LogOutput);
        Assert.All(starts, start => Assert.False(start.IsCompleted, $"{start.Exception}"));
        _provider.IsDown = login != "OAUTHBEARER";
        await (login == "GSSAPI" ? _kdc.StartAsync() : Task.CompletedTask);
        await _cluster.ServingAsync(Task.WhenAll(starts));

        static bool NamesItsProvider(FileNode node) =>
            node.Lines.Any(line => line.Contains("to log in to each other", StringComparison.Ordinal));
    }

    private async Task<Exception?> TryTokenAsync(FileNode node)
    {
        using RawConnection connection = await RawConnection.OpenAsync(node.OtherPort);
        return await Record.ExceptionAsync(
            () => SecureNode.LogInAsync(connection, new OAuthBearerClient(_ => new((_provider.Sign("first"), null)))));
    }
}
