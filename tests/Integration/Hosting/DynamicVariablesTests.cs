using KRaftSharp.Broker.Config;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>Config providers in dynamic broker configs.</summary>
public sealed class DynamicVariablesTests : IDisposable
{
    private const string Retention = "log.retention.ms";
    private const string Text = "listener.name.other.ssl.keystore.type";

    private static readonly ConfigChange[] Provider =
    [
        ConfigChange.Set("config.providers", "f"),
        ConfigChange.Set("config.providers.f.class", "org.apache.kafka.common.config.provider.FileConfigProvider"),
    ];

    private readonly string _file = Portable.WithoutDrive(Portable.NewPathOnThisDrive());

    public DynamicVariablesTests() => File.WriteAllText(_file, "ms=12345678\nword=hunter2");

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("")]
    [InlineData("1")]
    public async Task Variable_FileChangesAndDisappears_NeverFallsBackToTheDefault(string broker)
    {
        ConfigResource resource = new(ConfigResourceType.Broker, broker);
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin admin = cluster.CreateAdmin();
        await cluster.CreateTopicAsync("t");

        await admin.Configs.AlterAsync(resource, [.. Provider, Variable(Retention, "ms")]);
        await UntilAsync(admin, ConfigResource.Topic("t"), "retention.ms", "12345678");
        await File.WriteAllTextAsync(_file, "ms=-1");
        await admin.Configs.AlterAsync(resource, [Variable(Retention, "ms")]);
        await UntilAsync(admin, ConfigResource.Broker(1), Retention, "-1");

        await cluster.Nodes[0].KillAsync();
        File.Delete(_file);
        Assert.Contains(
            $"{Retention} cannot be resolved",
            (await Assert.ThrowsAsync<NodeConfigException>(() => cluster.Nodes[0].StartAsync())).Message);
    }

    [Fact]
    public async Task Variable_InvalidOrText_IsNeverShownResolved()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin admin = cluster.CreateAdmin();
        ConfigResource broker = ConfigResource.Broker(1);
        await RejectsAsync("Not a number", Variable(Retention, "ms"));

        await admin.Configs.AlterAsync(broker, [.. Provider, Variable(Text, "word")]);

        await UntilAsync(admin, broker, Text, Variable(Text, "word").Value);
        var described = await admin.Configs.DescribeAsync([broker], new ConfigDetail { Synonyms = true });
        Assert.DoesNotContain("hunter2",
            described[broker].Value.SelectMany(it => it.Synonyms).Select(it => it.Value));
        await RejectsAsync("messages do not show them", Variable(Retention, "word"));
        await RejectsAsync("messages do not show them", Variable("max.connections.per.ip.overrides", "word"));
        await RejectsAsync("Not a number", Variable(Retention, "missing"));
        await RejectsAsync("Not a number", Variable("min.insync.replicas", "ms"));
        if (!OperatingSystem.IsWindows()) // which has no endless file
        {
            await RejectsAsync("Not a number", ConfigChange.Set(Retention, "${f:/dev/zero:ms}"));
        }

        await RejectsAsync("cannot use a path", ConfigChange.Set(Retention, "${f:a\0b:ms}"));
        await File.WriteAllBytesAsync(_file, new byte[LimitedSources.MaxBytes + 1]);
        await RejectsAsync("at most", Variable(Retention, "ms"));

        async Task RejectsAsync(string reason, ConfigChange change)
        {
            var error = await Assert.ThrowsAsync<KafkaException>(() => admin.Configs.AlterAsync(broker, [change]));
            Assert.Contains(reason, error.Message);
            Assert.DoesNotContain("hunter2", error.Message);
        }
    }

    private static Task UntilAsync(KafkaAdmin admin, ConfigResource resource, string key, string? value) =>
        Wait.UntilAsync(
            async () => (await admin.Configs.DescribeAsync(resource)).Any(it => (it.Name, it.Value) == (key, value)),
            () => $"{key} is {value}");

    private ConfigChange Variable(string key, string name) => ConfigChange.Set(key, $"${{f:{_file}:{name}}}");
}
