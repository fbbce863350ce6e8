using System.Text;
using KRaftSharp.Backup.Format;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Backup;

/// <summary>The rights that a backup needs and keeps, on a node with logins and ACLs.</summary>
public sealed class BackupSecurityTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("kraftsharp-backup-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Backup_WithTheRightsOfTheManual_SavesAclsAndQuotasAndNoLogin()
    {
        Require.Keys();
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Secure = true });
        await using KafkaAdmin admin = cluster.CreateAdmin();
        SaslOptions saver = await cluster.Security.CreateUserAsync("saver");
        AclBinding reader = new(AclResourceType.Topic, "orders", "User:reader", AclOperation.Read);
        await cluster.CreateTopicAsync("orders");
        await cluster.ProduceAsync("orders", "k", "v");
        await cluster.Security.CreateAclsAsync(
            reader, new(AclResourceType.Topic, "*", "User:saver", AclOperation.Read),
            new(AclResourceType.Topic, "*", "User:saver", AclOperation.DescribeConfigs),
            new(AclResourceType.Cluster, AclBinding.ClusterName, "User:saver", AclOperation.Describe));
        await RunAsync("quotas set --user reader consumer_byte_rate=2048");
        string backup = Path.Combine(_folder.FullName, "backup");

        Assert.Contains("the quotas are not saved", (await RunAsync($"backup create {backup}", saver)).Error);
        Assert.Contains(
            "in this restore point, the quotas", (await RunAsync($"restore {backup} --rename orders=o")).Error);
        await RunAsync($"backup create {backup}");

        foreach (string file in Directory.GetFiles(backup, "*", SearchOption.AllDirectories))
        {
            byte[] bytes = await File.ReadAllBytesAsync(file);
            string text = Encoding.UTF8.GetString(
                Path.GetExtension(file) == ".batches" ? bytes : SealedFile.Unseal(file, bytes));
            Assert.False(text.Contains(saver.Password) || text.Contains(cluster.Security.Admin.Password), file);
            Assert.True(OperatingSystem.IsWindows()
                || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        }

        string restore = $"restore {backup} --rename orders=copy --acls --execute";
        ToolRun denied = await SecureClusterTests.RunAsync(cluster, restore, saver);
        Assert.True(denied.Code == 1 && denied.Error.Contains("CLUSTER_AUTHORIZATION_FAILED"), denied.Error);
        await RunAsync("quotas set --user reader consumer_byte_rate=1");

        Assert.Contains("Passwords cannot be read", (await RunAsync(restore)).Output);

        await Wait.UntilAsync(async () =>
            (await admin.Acls.DescribeAsync(new())).Contains(reader with { ResourceName = "copy" })
            && (await admin.Quotas.DescribeAsync()).Values.Single()["consumer_byte_rate"] == 2048);

        async Task<ToolRun> RunAsync(string line, SaslOptions? user = null) =>
            BackupClusters.Succeeded(await SecureClusterTests.RunAsync(cluster, line, user));
    }
}
