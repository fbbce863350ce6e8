using System.Text.RegularExpressions;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Security;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>A running node knows whether it would start, and a changed file leaves its settings usable.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class NextStartTests
{
    private const string Code = "restart-would-fail";
    private const string Plain = $"{FileCluster.Modules}plain.PlainLoginModule required";
    private const string OAuth = $"{FileCluster.Modules}oauthbearer.OAuthBearerLoginModule required";
    private const string Authorizer = $"{AuthorizerOptions.ClassKey}={AuthorizerOptions.StandardClass}";

    [Fact]
    public async Task WrongEdit_OnEitherNode_IsNamedUntilItIsUndone()
    {
        await using FileCluster cluster = new(2);
        LocalAuthority authority = LocalAuthority.Create();
        (string certificate, string key) = authority.Issue("node", ["127.0.0.1"], days: 365);
        (string foreign, string foreignKey) = authority.Issue("node", ["other.test"], days: 365);
        await File.WriteAllTextAsync($"{cluster.Folder}/node.pem", key + certificate);
        await File.WriteAllTextAsync($"{cluster.Folder}/other.pem", foreignKey + foreign);
        await File.WriteAllTextAsync($"{cluster.Folder}/ca.pem", authority.CertificatePem);
        cluster.Edit($"""
            listener.security.protocol.map=CLIENT:PLAINTEXT,BROKERS:SASL_SSL,CONTROLLER:SASL_PLAINTEXT
            ssl.keystore.location={cluster.Folder}/node.pem
            ssl.truststore.location={cluster.Folder}/ca.pem
            {FileCluster.Scram("SCRAM-SHA-256")}
            """);
        await cluster.FoundAsync();
        await cluster.UntilAsync("cluster health");

        (string Lines, string Cause)[] edits =
        [
            ("num.partitions=many", "num.partitions"),
            ("ssl.keystore.location=/no/such.pem", "/no/such.pem"),
            ($"ssl.keystore.location={cluster.Folder}/other.pem", "listener BROKERS would fail"),
            ($"log.dirs={cluster.Folder}/typo", "is not formatted"),
            ("node.id=7", "but node.id is 7"),
            ($"{Authorizer}\nallow.everyone.if.no.acl.found=true", "Add User:node to super.users"),
            (FileCluster.Sasl("PLAIN", $"{Plain} username=a password=typo user_a=b;"), "no PLAIN user a with"),
            (FileCluster.Scram("SCRAM-SHA-256", "typo"), "no SCRAM-SHA-256 user node with the password"),
        ];
        foreach ((int index, (string lines, string cause)) in edits.Index())
        {
            FileNode node = cluster.Nodes[index % 2];
            string before = await File.ReadAllTextAsync(node.ConfigFile);
            node.Edit(lines);

            ToolRun warned = await cluster.RunAsync($"cluster safe-to-restart {node.Id}");
            Assert.Contains(cause, warned.Error);
            Assert.Equal(0, warned.Code);
            Assert.Contains("only after you correct", warned.Output);
            await cluster.UntilAsync("cluster health", run => run.Output.Contains(Code) && run.Output.Contains(cause));
            ToolRun other = await cluster.RunAsync($"cluster safe-to-restart {3 - node.Id}");
            Assert.DoesNotContain("next start", other.Error);
            await File.WriteAllTextAsync(node.ConfigFile, before);
            await cluster.UntilAsync("cluster health");
        }

        string id = $"{cluster.Nodes[0].Folder}/data/meta.properties";
        File.Move(id, $"{id}.away");
        await cluster.UntilAsync("cluster health", run => run.Output.Contains("is not formatted"));
        File.Move($"{id}.away", id);

        // Open connections outlast a new password, and the files still have the old one.
        Assert.Equal(0, (await cluster.RunAsync("users set node", "other\n")).Code);
        await cluster.UntilAsync("cluster health", run => run.Output.Contains("could not log in at listener"));
    }

    [Fact]
    public async Task Edit_AgreesWithItselfButNotWithThePeer_StopsARollingRestart()
    {
        const string Protocols = "listener.security.protocol.map=CLIENT:PLAINTEXT";
        await using FileCluster cluster = new(2);
        FileNode node = cluster.Nodes[1];
        string changed = $"{Plain} username=a password=new user_a=new;";
        cluster.Edit($"""
            {Protocols},BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            {FileCluster.Sasl("PLAIN", $"{Plain} username=a password=old user_a=old;")}
            """);
        await cluster.FoundAsync();
        string before = await File.ReadAllTextAsync(node.ConfigFile);

        (string Lines, string Cause)[] edits =
        [
            ($"listener.name.controller.plain.sasl.jaas.config={changed}", "settings of listener CONTROLLER"),
            ($"listener.name.brokers.plain.sasl.jaas.config={changed}", "settings of listener BROKERS"),
            ($"{Protocols},BROKERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT", "settings of listener CONTROLLER"),
            ($"listeners={FileCluster.ListenersOf(node)},NEW://127.0.0.1:{node.OtherPort}\n"
                + $"{Protocols},BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,NEW:PLAINTEXT\n"
                + "inter.broker.listener.name=NEW", "broker 1 has no listener NEW"),
        ];
        foreach ((string lines, string cause) in edits)
        {
            await cluster.UntilAsync("cluster health");
            await cluster.SucceedAsync("cluster safe-to-restart 2 --must-start");
            node.Edit(lines);

            ToolRun refused = await cluster.RunAsync("cluster safe-to-restart 2 --must-start");
            Assert.Contains(cause, refused.Error);
            Assert.Equal(1, refused.Code);
            await File.WriteAllTextAsync(node.ConfigFile, before);
        }
    }

    [Theory]
    [InlineData("CONTROLLER")]
    [InlineData("BROKERS")]
    public async Task Principal_ThatOneRunningPeerDenies_StopsARollingRestart(string listener)
    {
        const string Check = "cluster safe-to-restart 3 --must-start";
        await using FileCluster cluster = await FoundWithAuthorizerAsync(3);
        FileNode node = cluster.Nodes[2];
        cluster.Edit("super.users=User:ANONYMOUS;User:old;User:new");
        await cluster.SucceedAsync(Check);
        node.Edit($"listener.name.{listener.ToLowerInvariant()}.plain.sasl.jaas.config={PlainLogin("new")}");

        // The broker that has registered first is asked first, and that can be either.
        List<FileNode> denying = [.. cluster.Nodes[..2]];
        while (denying.Count > 0)
        {
            ToolRun refused = await cluster.RunAsync(Check);
            Assert.Contains($"denies CLUSTER_ACTION to User:new at listener {listener}", refused.Error);
            FileNode peer = Assert.Single(denying, one => refused.Error.Contains($"node {one.Id} denies"));
            denying.Remove(peer);
            Assert.Contains("restart all nodes with their previous certificate or user", refused.Error);
            Assert.Equal(1, refused.Code);
            await peer.KillAsync();
            await cluster.ServingAsync(peer.StartAsync());
            await cluster.UntilAsync("cluster health", run => !run.Output.Contains("unreachable-nodes"));
        }

        await cluster.SucceedAsync(Check);
        await node.KillAsync();
        await cluster.ServingAsync(node.StartAsync());
    }

    [Fact]
    public async Task Principal_ThatTheOnlyControllerWouldDeny_IsReported()
    {
        await using FileCluster cluster = await FoundWithAuthorizerAsync(1);

        cluster.Edit($"listener.name.controller.plain.sasl.jaas.config={PlainLogin("new")}");
        Assert.Contains("deny CLUSTER_ACTION to User:new", (await cluster.RunAsync("cluster safe-to-restart 1")).Error);

        cluster.Edit("super.users=User:ANONYMOUS;User:new");
        await cluster.SucceedAsync("cluster safe-to-restart 1 --must-start");
    }

    [Fact]
    public async Task StaticVoters_RemovedFromTheFile_AreNamedBeforeARestart()
    {
        await using FileCluster cluster = new(1);
        FileNode node = cluster.Nodes[0];
        string without = await File.ReadAllTextAsync(node.ConfigFile);
        node.Edit($"controller.quorum.voters=1@127.0.0.1:{node.ControllerPort}");
        StorageFormatter.Format(new DiskStorage(), node.ReadConfig(), new("files", Bootstrap.LatestProduction));
        await cluster.StartAsync();
        await cluster.UntilAsync("cluster health");

        await File.WriteAllTextAsync(node.ConfigFile, without);

        Assert.Contains("voters is missing", (await cluster.RunAsync("cluster safe-to-restart 1")).Error);
    }

    [Fact]
    public async Task Password_ChangedWithTheFiles_HoldsRestartsUntilItIsSetBack()
    {
        await using FileCluster cluster = new(3);
        cluster.Edit($"""
            listener.security.protocol.map=CLIENT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            {FileCluster.Scram("SCRAM-SHA-512")}
            """);
        await cluster.FoundAsync();
        await cluster.UntilAsync("cluster health");

        await SetAsync("other");
        await cluster.UntilAsync(
            "cluster health",
            run => run.Output.Contains("node-password-outdated") && cluster.Nodes.All(HasLoggedItsPassword));
        await AssertRestartIsHeldAsync(cluster, "no longer accept");

        // The nodes keep their connections to each other even after the deletion of their user.
        await cluster.SucceedAsync("users delete node --yes");
        await SetAsync("secret");
        await cluster.UntilAsync("cluster health");
        await cluster.SucceedAsync("cluster safe-to-restart 1");

        async Task SetAsync(string password)
        {
            Assert.Equal(0, (await cluster.RunAsync("users set node -m SCRAM-SHA-512", $"{password}\n")).Code);
            cluster.Edit(FileCluster.Scram("SCRAM-SHA-512", password));
        }
    }

    [Fact]
    public async Task Password_OfADedicatedController_IsReportedAfterAChange()
    {
        await using FileCluster cluster = new(2);
        FileNode controller = cluster.Nodes[0];
        cluster.Edit($"""
            listener.security.protocol.map=CLIENT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            {FileCluster.Scram("SCRAM-SHA-512")}
            """);
        controller.Edit($"""
            process.roles=controller
            listeners=CONTROLLER://127.0.0.1:{controller.ControllerPort}
            """);
        await cluster.FoundAsync();
        await cluster.UntilAsync("cluster health");
        Assert.DoesNotContain("node 1", (await cluster.SucceedAsync("cluster safe-to-restart 2")).Error);

        Assert.Equal(0, (await cluster.RunAsync("users set node -m SCRAM-SHA-512", "other\n")).Code);

        await cluster.UntilAsync("cluster health", _ => HasLoggedItsPassword(controller));
    }

    [Fact]
    public async Task Keys_MissingAtOneNode_HoldOnlyTheOthersRestartAndItsOwnReadiness()
    {
        const string Plaintext = "CLIENT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT";
        using MockProvider provider = new();
        using HttpClient http = new();
        await using FileCluster cluster = new(2);
        foreach (FileNode node in cluster.Nodes)
        {
            node.Edit($"""
                listeners={FileCluster.ListenersOf(node)},OUT://127.0.0.1:{TestServer.FreePort()}
                listener.security.protocol.map={Plaintext},OUT:SASL_PLAINTEXT
                sasl.enabled.mechanisms=OAUTHBEARER
                listener.name.out.oauthbearer.sasl.jaas.config={OAuth};
                sasl.oauthbearer.jwks.endpoint.url={provider.Url}
                sasl.oauthbearer.expected.audience=kafka
                sasl.oauthbearer.expected.issuer=idp
                kraftsharp.admin.listeners=http://127.0.0.1:{node.OtherPort}
                """);
        }

        cluster.Nodes[1].Edit($"sasl.oauthbearer.jwks.endpoint.url=http://127.0.0.1:{TestServer.FreePort()}/");
        provider.IsDown = true;
        await cluster.FoundAsync();
        await Wait.UntilAsync(async () => (await ReadinessAsync()).Contains("Green"));
        await cluster.SucceedAsync("cluster safe-to-restart 1");

        provider.IsDown = false;
        await Wait.UntilAsync(async () => (await ReadinessAsync()).Contains("no-token-keys"));
        await AssertRestartIsHeldAsync(cluster, "has no keys");
        await cluster.SucceedAsync("cluster safe-to-restart 2");

        async Task<string> ReadinessAsync()
        {
            using HttpResponseMessage response =
                await http.GetAsync(new Uri($"http://127.0.0.1:{cluster.Nodes[1].OtherPort}/readyz"));
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task Disk_WithANameTooLongForAMove_NamesTheWayOut()
    {
        await using FileCluster cluster = new(1);
        FileNode node = cluster.Nodes[0];
        node.Edit($"log.dirs={node.Folder}/a,{node.Folder}/b");
        await cluster.FoundAsync();
        await cluster.UntilAsync($"topics create {new string('x', 214)} --partitions 2");
        await Wait.UntilAsync(() => Directory.GetDirectories($"{node.Folder}/b", "xxx*").Length > 0);

        ToolRun refused = await cluster.RunAsync($"cluster empty-dir 1 {node.Folder}/b --execute");

        Assert.Contains("too long", refused.Error);
        Assert.Equal(1, refused.Code);
    }

    [Fact]
    public async Task Authority_ReplacedForOneNode_IsNamedWhileItRunsAndDoesNotLockItOut()
    {
        await using FileCluster cluster = new(1);
        (LocalAuthority old, LocalAuthority fresh) = (LocalAuthority.Create(), LocalAuthority.Create());
        Write("file", old);
        Write("dynamic", old);
        cluster.Edit($"""
            listener.security.protocol.map=CLIENT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:SSL
            ssl.client.auth=required
            ssl.keystore.location={cluster.Folder}/file.pem
            ssl.truststore.location={cluster.Folder}/file-ca.pem
            """);
        await cluster.FoundAsync();
        FileNode broker = new(2, $"{cluster.Folder}/2");
        Directory.CreateDirectory(broker.Folder);
        File.Copy(cluster.Nodes[0].ConfigFile, broker.ConfigFile);
        broker.Edit($"""
            process.roles=broker
            node.id=2
            log.dirs={broker.Folder}/data
            listeners=CLIENT://127.0.0.1:{broker.ClientPort},BROKERS://127.0.0.1:{broker.BrokerPort}
            """);
        StorageFormatter.Format(new DiskStorage(), broker.ReadConfig(), new("files", Bootstrap.LatestProduction));
        try
        {
            await cluster.ServingAsync(broker.StartAsync());
            await cluster.UntilAsync($"configs alter broker 2 --set {Store("key")}/dynamic.pem "
                + $"--set {Store("trust")}/dynamic-ca.pem");
            await cluster.UntilAsync("configs describe broker 2", run => run.Output.Contains("dynamic.pem"));
            await broker.KillAsync();

            // The running node refuses this keystore, because its truststore does not have the new CA yet.
            Write("file", fresh, trusted: old);
            await cluster.UntilAsync("cluster health", run => run.Output.Contains("listener CONTROLLER would fail"));
            await cluster.KillAsync();
            Write("file", fresh);
            await cluster.StartAsync();

            // The broker's copy of the metadata still names the stores of the old CA.
            _ = broker.StartAsync();
            await Wait.UntilAsync(() => broker.HasMetadata, () => string.Join('\n', broker.Lines));
        }
        finally
        {
            await broker.KillAsync();
        }

        string Store(string kind) => $"listener.name.controller.ssl.{kind}store.location={cluster.Folder}";

        void Write(string name, LocalAuthority issuer, LocalAuthority? trusted = null)
        {
            (string certificate, string key) = issuer.Issue("node", ["127.0.0.1"], days: 365);
            File.WriteAllText($"{cluster.Folder}/{name}.pem", key + certificate);
            File.WriteAllText($"{cluster.Folder}/{name}-ca.pem", (trusted ?? issuer).CertificatePem);
        }
    }

    [Fact]
    public async Task ConfigAndSecret_DeletedAfterTheStart_AreNamedOnlyBeforeARestart()
    {
        await using FileCluster cluster = new(1);
        string folder = Directory.CreateDirectory(Portable.NewPathOnThisDrive()).FullName;
        (FileNode node, string secret) = (cluster.Nodes[0], $"{folder}/secret");
        await File.WriteAllTextAsync(secret, "2");
        await cluster.FoundAsync();
        await cluster.KillAsync();
        node.Variables = [];
        node.Edit($$"""
            config.providers=dir
            config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
            num.partitions=${dir:{{Portable.WithoutDrive(folder)}}:secret}
            """);
        await cluster.StartAsync();

        foreach (string file in new[] { secret, node.ConfigFile })
        {
            File.Delete(file);
            string error = Portable.Slashes((await cluster.RunAsync("cluster safe-to-restart 1")).Error);
            Assert.Matches($"needs ([A-Za-z]:)?{Regex.Escape(Portable.WithoutDrive(file))}, ", error);
            await cluster.UntilAsync("cluster health");
        }

        Directory.Delete(folder);
        node.Edit("process.roles=none");
        await cluster.UntilAsync("cluster health", run => run.Output.Contains(Code));
    }

    [Fact]
    public async Task Disk_EmptiedAndRemovedAsInTheManual_LeavesRecordsAndSettingsUsable()
    {
        await using FileCluster cluster = new(1);
        FileNode node = cluster.Nodes[0];
        (string a, string b, string c) = ($"{node.Folder}/a", $"{node.Folder}/b", $"{node.Folder}/c");
        node.Edit($"log.dirs={a},{b},{c}");
        await cluster.FoundAsync();
        await cluster.UntilAsync("topics create orders --partitions 6");
        Assert.Equal(0, (await cluster.RunAsync("produce orders -k :", "1:a\n2:b\n3:c\n4:d\n5:e\n6:f\n")).Code);
        await cluster.UntilAsync($"configs alter broker 1 --set cordoned.log.dirs={c}");
        node.Edit($"log.dirs={a},{c}");
        Assert.Contains($"{b} (id", (await cluster.RunAsync("cluster safe-to-restart 1")).Error);

        await cluster.UntilAsync("cluster log-dirs", run => run.Output.Contains("cordoned"));
        Assert.Equal([a, a], (await cluster.SucceedAsync($"cluster empty-dir 1 {b}")).Rows.Select(row => row[2]));
        await cluster.SucceedAsync($"cluster empty-dir 1 {b} --execute");
        Assert.Contains("no other log directory", (await cluster.RunAsync($"cluster empty-dir 1 {a} --execute")).Error);
        await cluster.UntilAsync("cluster health");
        Assert.DoesNotContain("next start", (await cluster.SucceedAsync("cluster safe-to-restart 1")).Error);
        await cluster.KillAsync();
        await cluster.StartAsync();

        Assert.Equal(6, (await cluster.SucceedAsync("consume orders --from-beginning --until-end")).Rows.Length);
        Assert.Contains($"{c},{b}", (await cluster.RunAsync("configs describe broker 1")).Output);
        await cluster.UntilAsync("cluster health", run => run.Output.Contains($"is applied without {b}"));
        Assert.Equal(["online", "cordoned"], (await cluster.RunAsync("cluster log-dirs")).Rows.Select(row => row[2]));
        Assert.Equal(0, (await cluster.RunAsync("configs alter broker 1 --set num.replica.fetchers=2")).Code);
        Assert.Equal(0, (await cluster.RunAsync($"configs alter broker 1 --subtract cordoned.log.dirs={b}")).Code);
        await cluster.UntilAsync("cluster health");
    }

    [Fact]
    public async Task StoredValue_InvalidAfterAnEdit_IsShownAndBlocksNoOtherKey()
    {
        const string Key = "log.cleaner.max.compaction.lag.ms";
        await using FileCluster cluster = new(1);
        await cluster.FoundAsync();
        await cluster.UntilAsync($"configs alter broker 1 --set {Key}=1000 --yes");
        await cluster.UntilAsync($"configs alter broker default --set {Key}=2000 --yes");
        await cluster.KillAsync();
        cluster.Edit("log.cleaner.min.compaction.lag.ms=5000");
        await cluster.StartAsync();

        Assert.Contains((await cluster.RunAsync("configs describe broker 1")).Rows, row => row is [Key, "1000", ..]);
        foreach (string broker in new[] { "1", "default" })
        {
            Assert.Equal(0, (await cluster.RunAsync($"configs alter broker {broker} --set log.roll.ms=1d")).Code);
            Assert.Equal(1, (await cluster.RunAsync($"configs alter broker {broker} --set log.roll.ms=0")).Code);
            Assert.Equal(1, (await cluster.RunAsync($"configs alter broker {broker} --set {Key}=3000 --yes")).Code);
            ToolRun deleted = await cluster.RunAsync($"configs alter broker {broker} --delete {Key}");
            Assert.True(deleted.Code == 0 && !deleted.Error.Contains("Nothing to reset"), deleted.Error);
        }

        await cluster.UntilAsync("cluster health");
    }

    private static string PlainLogin(string user) => $"{Plain} username={user} password=pw user_old=pw user_new=pw;";

    private static async Task<FileCluster> FoundWithAuthorizerAsync(int nodes)
    {
        FileCluster cluster = new(nodes);
        cluster.Edit($"""
            listener.security.protocol.map=CLIENT:PLAINTEXT,BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            {FileCluster.Sasl("PLAIN", PlainLogin("old"))}
            {Authorizer}
            super.users=User:ANONYMOUS;User:old
            """);
        await cluster.FoundAsync();
        await cluster.UntilAsync("cluster health");
        return cluster;
    }

    private static bool HasLoggedItsPassword(FileNode node) =>
        node.Lines.Any(line => line.Contains("listener CONTROLLER fail"));

    // The wait outlasts one check, in which the quorum and a node can each take seconds to respond.
    private static async Task AssertRestartIsHeldAsync(FileCluster cluster, string cause)
    {
        ToolRun held = await cluster.RunAsync("cluster safe-to-restart 1 --wait-ms 15000");
        Assert.Contains(cause, held.Error);
        Assert.Equal(1, held.Code);
    }
}
