using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Admin;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>A mirror between two clusters with users and ACLs.</summary>
[Trait("Category", "Slow")]
public sealed class SecureMirrorTests(SecureFixture ours) : IClassFixture<SecureFixture>, IAsyncLifetime
{
    private readonly MirrorTool _tool = new(ours.Cluster);
    private KafkaTestCluster _source = null!;

    private TestSecurity Here => ours.Cluster.Security;

    public async ValueTask InitializeAsync()
    {
        _source = await KafkaTestCluster.StartAsync(new TestClusterOptions { Secure = true });
        _tool.CommandConfig = _tool.Write(Here.ClientProperties());
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        _tool.Dispose();
    }

    [Fact]
    public async Task Create_WrongAddressLoginOrRight_NamesItAndStoresNothing()
    {
        SaslOptions user = await _source.Security.CreateUserAsync("weak");
        await _source.CreateTopicAsync("shown");
        string closed = $"127.0.0.1:{TestServer.FreePort()}";

        await _tool.RefusesAsync($"create x --source {closed}", closed, "refused");
        await _tool.RefusesAsync("create x --source nowhere", "nowhere");
        await _tool.RefusesAsync($"create x --source {_source.BootstrapServers}", "security.protocol");
        await _tool.RefusesAsync(Create("x", user with { Password = "wrong-password" }), "SASL_AUTHENTICATION_FAILED");
        await _tool.RefusesAsync(Create("x", user), "DESCRIBE on the source's cluster");
        await _source.Security.CreateAclsAsync(
            OnCluster("weak", AclOperation.Describe), OnTopic("weak", "shown", AclOperation.DescribeConfigs),
            OnTopic("weak", "shown", AclOperation.Describe));
        await _tool.RefusesAsync(Create("x", user), "lacks READ on the source's topic shown");
        await _tool.RefusesAsync($"{Create("x", user)} --topics (", "regular expression");
        await _tool.RefusesAsync(Create("a/b", user), "letters");
        await _tool.RefusesAsync(
            $"create x --source {ours.Cluster.BootstrapServers} --source-config {_tool.CommandConfig}", "this cluster");
        await _tool.RefusesAsync("status x", "no mirror 'x'");
    }

    [Fact]
    public async Task Mirror_WithTheFewestRights_CopiesAclsAndIsClosedToOtherUsers()
    {
        SaslOptions user = await _source.Security.CreateUserAsync("copier");
        AclBinding copied = OnTopic("app", "orders", AclOperation.Read);
        AclBinding onBoth = OnTopic("app", "orders", AclOperation.Write);
        await Here.CreateAclsAsync(onBoth);
        await _source.Security.CreateAclsAsync(
            OnCluster("copier", AclOperation.Describe), OnTopic("copier", "orders", AclOperation.Read),
            OnTopic("copier", "orders", AclOperation.DescribeConfigs), copied, onBoth,
            OnTopic("app", "classified", AclOperation.Read), OnCluster("app", AclOperation.Alter));
        await _source.CreateTopicAsync("orders");
        await _source.ProduceAsync("orders", null, "v");
        await using KafkaAdmin there = _source.CreateAdmin(), here = ours.Cluster.CreateAdmin();
        AclFilter ofApp = new() { Principal = "User:app" };

        await _tool.DoAsync($"{Create("old", user)} --acls --topics orders");
        await _tool.HasAsync("old", "orders", 1);
        await Wait.UntilAsync(
            async () => (await here.Acls.DescribeAsync(ofApp)).ToHashSet().SetEquals([copied, onBoth]));
        (await there.Acls.DeleteAsync([ofApp])).ThrowIfAnyFailed();
        await Wait.UntilAsync(async () => await here.Acls.DescribeAsync(ofApp) is [var left] && left == onBoth);

        (await there.Groups.AlterOffsetsAsync(
            "hidden", new Dictionary<TopicPartition, OffsetAndMetadata> { [new("orders", 0)] = new(1) }))
            .ThrowIfAnyFailed();
        await Wait.UntilAsync(async () => (await _tool.RunAsync("status old")).Error.Contains("group hidden"));
        await _tool.RefusesAsync("promote old --dry-run --timeout-ms 60000", "would fail", "group hidden");

        _tool.CommandConfig = _tool.Write(Here.ClientProperties(await Here.CreateUserAsync("watcher")));
        await _tool.RefusesAsync("status", "CLUSTER_AUTHORIZATION_FAILED");
        await ours.AllowAsync("watcher", AclOperation.Describe);
        Assert.DoesNotContain("mirroring", (await _tool.DoAsync("status old")).Output);
        foreach (string line in
            new[] { Create("new", user), "alter old --acls", "promote old", "failover old", "delete old" })
        {
            await _tool.RefusesAsync(line, "CLUSTER_AUTHORIZATION_FAILED");
        }
    }

    [Fact]
    public async Task Alter_NewLoginAndTopics_ContinuesTheCopy()
    {
        SaslOptions first = await ReaderAsync("first"), second = await ReaderAsync("second");
        await _source.CreateTopicAsync("kept");
        await _source.CreateTopicAsync("__added");
        await _source.ProduceAsync("kept", null, "v");
        await _tool.DoAsync($"{Create("east", first)} --topics kept");
        await _tool.HasAsync("east", "kept", 1);
        await using KafkaAdmin there = _source.CreateAdmin();
        (await there.Acls.DeleteAsync([new AclFilter { Principal = "User:first" }])).ThrowIfAnyFailed();
        await _tool.ShowsAsync("east", "kept", "stopped");
        await _source.ProduceAsync("kept", null, "v");
        string elsewhere = $"alter east --source {ours.Cluster.BootstrapServers}";

        await _tool.RefusesAsync(Alter(second with { Password = "wrong-password" }), "SASL_AUTHENTICATION_FAILED");
        await _tool.RefusesAsync(elsewhere, "never sent to a new address");
        await _tool.RefusesAsync($"{elsewhere} --source-config {_tool.CommandConfig}", "needs another mirror");
        await _tool.RefusesAsync("alter east --topics __added", "is copying: kept");
        await _tool.DoAsync(Alter(second));
        await _tool.DoAsync("alter east --topics kept,__added");

        await _tool.HasAsync("east", "kept", 2);
        await _tool.HasAsync("east", "__added", 0);
        await _tool.DoAsync("failover east");
        await _tool.RefusesAsync(Alter(second), "has ended");

        string Alter(SaslOptions user) =>
            $"alter east --source-config {_tool.Write(_source.Security.ClientProperties(user))}";

        async Task<SaslOptions> ReaderAsync(string name)
        {
            await _source.Security.CreateAclsAsync(
                OnCluster(name, AclOperation.Describe), OnTopic(name, "*", AclOperation.All));
            return await _source.Security.CreateUserAsync(name);
        }
    }

    private static AclBinding OnTopic(string user, string topic, AclOperation operation) =>
        new(AclResourceType.Topic, topic, $"User:{user}", operation);

    private static AclBinding OnCluster(string user, AclOperation operation) =>
        new(AclResourceType.Cluster, AclBinding.ClusterName, $"User:{user}", operation);

    private string Create(string name, SaslOptions user) => $"create {name} --source {_source.BootstrapServers} "
        + $"--source-config {_tool.Write(_source.Security.ClientProperties(user))}";
}
