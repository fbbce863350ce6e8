using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Admin;
using KRaftSharp.Tests.Integration.Security;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The tool and the client against a secure test cluster.</summary>
[Trait("Category", "Slow")]
public sealed class SecureClusterTests(SecureFixture node) : IClassFixture<SecureFixture>
{
    [Theory]
    [InlineData("security.protocol=PLAINTEXT", "requires TLS")]
    [InlineData("security.protocol=PLAINTEXT", "hint: put security.protocol")]
    [InlineData("security.protocol=SSL", "requires SASL")]
    [InlineData("sasl.password=wrong", "check the user, password")]
    [InlineData("sasl.mechanism=GSSAPI", "sasl.enabled.mechanisms")]
    [InlineData("ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "ssl.cipher.suites")]
    [InlineData("ssl.ca.pem=", "client's ssl.truststore.location")]
    [InlineData("ssl.ca.pem=", "hint: check the address")]
    public async Task Login_WrongConfig_NamesWhatToChange(string config, string advice)
    {
        if (advice == "ssl.cipher.suites")
        {
            Require.CipherSuites();
        }

        ToolRun run = await RunAsync(node.Cluster, "topics list", config: config);

        Assert.True(run.Code == 1 && run.Error.Contains(advice), run.Error);
    }

    [Theory]
    [InlineData("ssl.enabled.protocols=TLSv1,TLSv1.1,TLSv1.2")]
    [InlineData("ssl.cipher.suites=TLS_AES_128_GCM_SHA256")]
    [InlineData("ssl.cipher.suites=HIGH:!aNULL")]
    [InlineData("ssl.ca.pem=\nssl.ca.location=DIR")]
    public async Task Login_TlsKeysOfOtherClients_Succeeds(string config)
    {
        if (config.Contains("TLS_AES", StringComparison.Ordinal))
        {
            Require.Tls13();
        }

        string folder = Directory.CreateTempSubdirectory().FullName;
        await File.WriteAllTextAsync($"{folder}/1a2b3c4d.0", node.Cluster.Security.CaCertificatePem);

        ToolRun run = await RunAsync(node.Cluster, "topics list", config: config.Replace("DIR", folder));

        Directory.Delete(folder, recursive: true);
        Assert.True(run.Code == 0, run.Error);
    }

    [Fact]
    public async Task Certificates_IssuedTwice_KeepTheAuthorityAndLogIn()
    {
        string folder = Directory.CreateTempSubdirectory().FullName;
        await File.WriteAllTextAsync($"{folder}/ca.pem", node.Cluster.Security.CaCertificatePem);
        await File.WriteAllTextAsync($"{folder}/ca.key", node.Cluster.Secrets!.Authority.KeyPem);
        List<string> files = [];
        while (files.Count < 2)
        {
            Assert.Equal(0, await Cli.Security.CertificatesCommand.Create().Parse(["dave", "--dir", folder])
                .InvokeAsync(new() { Output = TextWriter.Null }));
            files.Add(await File.ReadAllTextAsync($"{folder}/dave.pem"));
        }

        await using SecureNode server = await SecureNode.StartAsync(
            $"listener.name.ssl.ssl.client.auth=required\nlistener.name.ssl.ssl.truststore.location={folder}/ca.pem");
        using X509Certificate2 dave = X509Certificate2.CreateFromPem(files[1], files[1]);
        Assert.NotEqual(files[0], files[1]);
        Assert.Equal("User:CN=dave", await server.PrincipalAsync(server.ConnectAsync("SSL", dave)));
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task Certificate_ForAnotherName_IsRejectedUnlessChecksAreOff()
    {
        LocalAuthority authority = LocalAuthority.Create();
        (string certificate, string key) = authority.Issue("node", ["kafka.example"], 1);
        string url = $"https://127.0.0.1:{TestServer.FreePort()}";
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Secure = true,
            Properties = new Dictionary<string, string>
            {
                ["listener.name.sasl_ssl.ssl.keystore.key"] = key,
                ["listener.name.sasl_ssl.ssl.keystore.certificate.chain"] = certificate,
                ["listener.name.sasl_ssl.ssl.truststore.certificates"] = authority.CertificatePem,
                ["kraftsharp.admin.listeners"] = url,
            },
        });
        string trust = $"ssl.ca.pem={authority.CertificatePem.Replace('\n', ' ')}\n";

        Assert.Contains("is for kafka.example, not for 127.0.0.1", (await ListAsync(trust)).Error);
        Assert.Equal(0, (await ListAsync(trust + "ssl.endpoint.identification.algorithm=")).Code);
        Assert.Equal(0, (await ListAsync("enable.ssl.certificate.verification=false")).Code);
        Assert.Contains("server's certificate is for kafka.example, not for", (await HealthAsync(trust)).Error);
        Assert.Contains("the client rejects the server: ", (await HealthAsync("")).Error);

        Task<ToolRun> HealthAsync(string config) => RunAsync(cluster, $"cluster health --admin {url}", config: config);

        Task<ToolRun> ListAsync(string config) => RunAsync(cluster, "topics list", config: config);
    }

    [Fact]
    public async Task UsersAclsAndTokens_ManagedByTheTool_TakeEffect()
    {
        const string Acl = "--topic classified --principal User:bob --operation read --operation describe-configs";
        SaslOptions bob = new() { Mechanism = SaslMechanism.ScramSha256, UserName = "bob", Password = "secret" };
        await SucceedAsync("users set bob -m SCRAM-SHA-256 -m SCRAM-SHA-512");
        await SucceedAsync($"acls add {Acl}");
        await Wait.UntilAsync(async () => (await RunAsync(node.Cluster, "topics list", bob)).Output.Length > 0);
        Assert.Equal("classified\n", (await SucceedAsync("consume classified --from-beginning -e", bob)).Output);
        Assert.Contains("TOPIC_AUTHORIZATION_FAILED", (await RunAsync(node.Cluster, "topics create no", bob)).Error);
        Assert.Contains(
            "acls add --principal User:bob --operation write --topic classified",
            (await RunAsync(node.Cluster, "produce classified", bob)).Error);

        string hmac = $"{(await SucceedAsync("tokens create --output json", bob)).Json.GetProperty("hmac")}";
        await SucceedAsync($"tokens renew {hmac} --period 1h", bob);
        await Wait.UntilAsync(async () => (await SucceedAsync("tokens list")).Output.Contains("User:bob"));
        await SucceedAsync($"tokens expire {hmac}", bob);

        Assert.Contains("describe-configs", (await SucceedAsync($"acls remove {Acl} --execute")).Output);
        await SucceedAsync("users delete bob");
        await Wait.UntilAsync(async () => (await RunAsync(node.Cluster, "topics list", bob)).Code == 1);
    }

    [Fact]
    public async Task NewService_GetsItsMechanismAndItsPrefixNamed()
    {
        ToolRun set = await RunAsync(node.Cluster, "users set mailer", terminalWidth: 200);
        ToolRun acl = await SucceedAsync(
            "acls add --principal User:mailer --operation read --topic mail. --topic news --prefixed");

        Assert.Contains("sasl.mechanism=SCRAM-SHA-512", set.Error);
        Assert.Contains("on topic mail. (prefix)", acl.Output);
        Assert.Contains("on topic news...", acl.Output);
    }

    [Fact]
    public async Task Search_OfSeveralTopics_SkipsOneWithoutRead()
    {
        SaslOptions seeker = await node.Cluster.Security.CreateUserAsync("seeker");
        await node.AllowAsync("seeker", AclOperation.Read, "classified");
        string url = node.Cluster.Nodes[0].Server!.AdminAddresses[0];

        ToolRun run = await RunAsync(node.Cluster, $"search hidden,classified nothing --admin {url}", seeker);

        Assert.Equal(1, run.Code);
        Assert.Matches("(?s)skipped topic 'hidden'.*No hit in .* of topic classified", run.Error);
    }

    [Fact]
    public async Task Password_OfAUserWithPlain_IsChangedWithAWarning()
    {
        const string Warning = "The PLAIN password of node stays valid";

        Assert.DoesNotContain("PLAIN", (await SucceedAsync("users set carol")).Error);
        Assert.Contains(Warning, (await SucceedAsync("users set node")).Error);
        await Wait.UntilAsync(async () => (await SucceedAsync("users list")).Output.Contains("node"));
        Assert.Contains(Warning, (await SucceedAsync("users delete node --yes")).Error);
    }

    [Fact]
    public async Task MissingRight_OfAnyClient_IsNamedWithItsAcl()
    {
        SaslOptions guest = await node.Cluster.Security.CreateUserAsync("guest");
        foreach ((string line, string right, string acl) in ((string, string, string)[])
        [
            ("topics create new", "CREATE on topic 'new'", "create --topic new"),
            ("consume classified", "READ on topic 'classified'", "read --topic classified"),
            ("produce x --transactional-id tx", "WRITE on transactional id 'tx'", "write --transactional-id tx"),
            ("groups describe g", "DESCRIBE on group 'g'", "describe --group g"),
            ("groups delete g", "DELETE on group 'g'", "delete --group g"),
            ("groups reset-offsets g --to-earliest", "READ on group 'g'", "read --group g"),
            ("topics delete t --dry-run", "DELETE on topic 't'", "delete --topic t"),
            ("topics delete-records t --all", "DELETE on topic 't'", "delete --topic t"),
            ("transactions fence tx", "WRITE on transactional id 'tx'", "write --transactional-id tx"),
            ("acls remove --topic t", "ALTER on the cluster", "alter --cluster"),
            ("quotas list", "DESCRIBE_CONFIGS on the cluster", "describe-configs --cluster"),
        ])
        {
            string error = (await RunAsync(node.Cluster, line, guest)).Error;

            Assert.Contains($"cause: User:guest lacks {right}\n", error);
            Assert.Contains($"acls add --principal User:guest --operation {acl}\n", error);
            Assert.Contains("unless a DENY rule forbids it", error);
        }
    }

    [Fact]
    public async Task DryRun_UserWhoMayOnlyLook_FailsLikeTheRealRun()
    {
        const string Reset = "groups reset-offsets planned classified --to-earliest";
        const string Remove = "acls remove --principal User:viewer";
        SaslOptions viewer = await node.Cluster.Security.CreateUserAsync("viewer");
        await SucceedAsync($"{Reset} --execute");
        await AllowAsync("describe --cluster --group planned --topic classified");

        await FailAsync(Remove, "needs ALTER on the cluster");
        ToolRun deletion = await RunAsync(node.Cluster, "topics delete classified --dry-run", viewer);
        Assert.Contains("needs DELETE on topic 'classified'", deletion.Error);
        await FailAsync(Reset, "needs READ on group 'planned'");
        await AllowAsync("read --group planned");
        await FailAsync(Reset, "needs READ on topic 'classified'");
        await AllowAsync("read --topic classified");
        await SucceedAsync(Reset, viewer);
        await SucceedAsync($"{Remove} --execute");

        async Task AllowAsync(string what)
        {
            int before = AclCount();
            await SucceedAsync($"acls add --principal User:viewer --operation {what}");
            await Wait.UntilAsync(() => AclCount() > before);
        }

        int AclCount() => node.Cluster.Nodes[0].Node!.Image.Acls.Entries.Count;

        async Task FailAsync(string line, string expected)
        {
            Assert.Contains(expected, (await RunAsync(node.Cluster, line, viewer)).Error);
            Assert.Contains("AUTHORIZATION_FAILED", (await RunAsync(node.Cluster, $"{line} --execute", viewer)).Error);
        }
    }

    [Fact]
    public async Task Acls_RoleWithAPattern_AreAddedWithAWarningAndRemoved()
    {
        const string Acl = "--principal User:billing --topic pay* --group billing --producer --consumer";
        const string Warning = "warning: 'pay*' is a literal name";

        ToolRun added = await SucceedAsync($"acls add {Acl}");

        Assert.Equal(5, added.Rows.Length);
        Assert.Contains(Warning, added.Error);
        Assert.Contains(Warning, (await SucceedAsync("acls list")).Error);
        Assert.Equal(5, (await SucceedAsync($"acls remove {Acl} --execute")).Rows.Length);
    }

    [Fact]
    public async Task Forms_ForAWriterWhoMayNotRead_StayUnknownAndCauseNoDenial()
    {
        SaslOptions writer = await node.Cluster.Security.CreateUserAsync("scribe");
        using HttpClient user = node.Connect(writer), admin = node.Connect(node.Cluster.Security.Admin);
        await node.Cluster.CreateTopicAsync("forms");
        await node.Cluster.ProduceAsync("forms", null, "\u0001");
        await node.AllowAsync("scribe", KRaftSharp.Client.Admin.AclOperation.Write, "forms");

        Assert.Contains("binary", await node.ExpectAsync(200, admin, "GET /v1/topics/forms/forms"));
        Assert.DoesNotContain("binary", await node.ExpectAsync(200, user, "GET /v1/topics/forms/forms"));
        Assert.Equal("", (await SucceedAsync("produce forms -q", writer)).Error);
        Assert.DoesNotContain(":scribe", await node.ExpectAsync(200, admin, "GET /v1/activity/events?kind=refusal"));
    }

    [Fact]
    public async Task ThreeNodes_OneKilled_KeepRecordsAndUsers()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3, Secure = true });
        await cluster.CreateTopicAsync("kept");
        await cluster.ProduceAsync("kept", null, "value");
        SaslOptions user = await cluster.Security.CreateUserAsync("app");
        await cluster.Security.CreateAclsAsync([new(
            KRaftSharp.Client.Admin.AclResourceType.Topic, "kept", "User:app",
            KRaftSharp.Client.Admin.AclOperation.Read)]);

        await cluster.Nodes[0].KillAsync();

        Assert.Equal("value", Assert.Single(await cluster.ReadAllAsync("kept", new() { Sasl = user })).Value);
    }

    [Fact]
    public async Task Health_SecureClusterLosesItsMajority_NeedsDescribeButAnyUserLearnsTheCause()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3, Secure = true });
        SaslOptions user = await cluster.Security.CreateUserAsync("app");
        await Wait.UntilAsync(async () => (await RunAsync(cluster, "cluster health")).Code == 0);
        Assert.Contains("CLUSTER_AUTHORIZATION_FAILED", (await RunAsync(cluster, "cluster health", user)).Error);

        await cluster.Nodes[0].KillAsync();
        await cluster.Nodes[1].KillAsync();

        await Wait.UntilAsync(async () => (await RunAsync(cluster, "cluster health")).Output.Contains("No majority"));
        Assert.Contains("node 3 reaches 1 of 3 voters", (await RunAsync(cluster, "topics list", user)).Error);
    }

    private async Task<ToolRun> SucceedAsync(string line, SaslOptions? user = null)
    {
        ToolRun run = await RunAsync(node.Cluster, line, user);
        Assert.True(run.Code == 0, $"{line}: {run.Error}");
        return run;
    }

    internal static async Task<ToolRun> RunAsync(
        KafkaTestCluster cluster, string line, SaslOptions? user = null, string config = "", int? terminalWidth = null)
    {
        string file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(file, cluster.Security.ClientProperties(user)
            .Select(one => $"{one.Key}={one.Value.Replace('\n', ' ')}").Append(config));
        ToolRun run = await ToolCluster.RunAsync(
            [.. line.Split(' '), "--command-config", file, "--timeout-ms", "60000"], cluster.BootstrapServers,
            "secret\n", terminalWidth);
        File.Delete(file);
        return run;
    }
}
