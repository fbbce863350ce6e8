using KRaftSharp.Broker.Config;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Configuration;
using KRaftSharp.Tests.Unit.Broker.Config;

namespace KRaftSharp.Tests.Unit.Server.Configuration;

public sealed class MistypedSettingsTests
{
    private const string Tls = "listeners=PLAINTEXT://h:1,CONTROLLER://h:29793,MY_APPS://h:3"
        + "~listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,MY_APPS:SSL,MY_OPS:SSL~";

    private const string Apps = "listener.name.my_apps.";

    [Theory]
    [InlineData("log.retention.hour", "log.retention.hours")]
    [InlineData("log.retnetion.ms", "log.retention.ms")]
    [InlineData("Log.Retention.Hours", "log.retention.hours")]
    [InlineData("KAFKA_LOG_RETENTION_HOURS", "log.retention.hours")]
    [InlineData("log.retention.hours\u200b", "log.retention.hours")]
    [InlineData("retention.ms", "log.retention.ms")]
    [InlineData("cleanup.policy", "log.cleanup.policy")]
    [InlineData("log.retention.days", "log.retention.ms or log.retention.minutes or log.retention.hours")]
    [InlineData("min.in-sync.replica", "min.insync.replicas")]
    [InlineData("authorizer.class", "authorizer.class.name")]
    [InlineData("rsm.config.encryption.enable", "rsm.config.encryption.enabled")]
    [InlineData("kraftsharp.admin.token", "kraftsharp.admin.tokens")]
    [InlineData($"{Apps}ssl.keystore.pasword", $"{Apps}ssl.keystore.password")]
    [InlineData($"{Apps}plain.sasl.jass.config", $"{Apps}plain.sasl.jaas.config")]
    [InlineData($"{Apps}ssl.client.aut", $"{Apps}ssl.client.auth")]
    [InlineData("listener.name.my.apps.ssl.client.auth", $"{Apps}ssl.client.auth")]
    [InlineData("listener.name.MY_APPS.ssl.client.auth", $"{Apps}ssl.client.auth")]
    [InlineData("listeners.name.my_apps.ssl.client.auth", $"{Apps}ssl.client.auth")]
    public void Check_NearlyASetting_IsRefusedWithoutItsValue(string name, string meant) => Assert.Equal(
        $"{name} is not a setting, so it would have no effect. Write {meant} instead, or remove it.",
        Assert.Throws<NodeConfigException>(
            () => MistypedSettings.Check(TestConfigs.Parse($"{Tls}{name}=secret"), [])).Message);

    [Theory]
    [InlineData("log.retention.hours=168~log.retention.hour=-1")]
    [InlineData("log.retention.hours=168~log.retention.days=30")]
    [InlineData("log.dirs=/tmp/kraft-combined-logs~logs.dirs=/data")]
    [InlineData($"{Apps}ssl.client.auth=none~{Apps}ssl.client.aut=required")]
    public void Check_NameContradictsAProtectingSetting_IsRefused(string changes) => Assert.StartsWith(
        $"{changes.Split('~', '=')[2]} is not a setting",
        Assert.Throws<NodeConfigException>(() => MistypedSettings.Check(TestConfigs.Parse(Tls + changes), [])).Message);

    [Theory]
    [InlineData("num.io.thread=16~num.io.threads=8")]
    [InlineData("ssl.client.auth=required~ssl.client.authentication=REQUIRED")]
    [InlineData("log.retention.hour=1~log.retention.hours=1")]
    [InlineData("log.retention.days=1~log.retention.ms=1")]
    [InlineData("listener.name.my_ops.ssl.client.auth=required")]
    [InlineData("listener.name.my_app.ssl.client.auth=required~ssl.client.auth=required")]
    [InlineData("listener.name.plaintex.ssl.client.auth=required")]
    public void Check_MeantSettingIsSetOrConcernsNoListener_Passes(string changes) =>
        Assert.Null(Record.Exception(() => MistypedSettings.Check(TestConfigs.Parse(Tls + changes), [])));

    [Theory]
    [InlineData("fetch.min.bytes log.flush.interval log.retention.size log.message.format.version zookeeper.connect")]
    [InlineData("advertised.host.name inter.broker.protocol.version offsets.commit.required.acks max.request.size")]
    [InlineData("confluent.log.retention.ms confluent.metrics.reporter.topic.replicas auto.create.topics.enabled")]
    [InlineData("log.retention.check.intervals.ms strimzi.authorization.client.id cruise.control.metrics.topic")]
    [InlineData("port service.host service.port port.9092.tcp 0.service.port ssl.client.port log4j.dir mode.ip")]
    public void Of_NamesOfOtherProductsAndOfKubernetes_AreNearNothing(string names) =>
        Assert.Empty(names.Split(' ').SelectMany(NearSettings.Of));

    [Fact]
    public void Of_EachSetting_IsNoMistake() => Assert.Empty(BrokerConfigs.All.All.Concat(OwnConfigs.All.All)
        .SelectMany(key => new[] { key.Name, Apps + key.Name, $"{Apps}plain.{key.Name}" }).SelectMany(NearSettings.Of));

    [Fact]
    public void Load_MeantSettingHasOnlyTheDefaultOfASingleNode_IsRefused() =>
        Assert.Contains("Write log.dirs instead", new Container("LOGS_DIRS=/volume").Error());

    [Fact]
    public void Load_MeantSettingIsTheDirectoryThatTheImageChose_IsRefused()
    {
        Container container = new("LOGS_DIRS=/image LOG_DIRS=/image");
        Assert.Equal(["/image"], container.Load().Config.LogDirectories);

        container.Variables["KRAFTSHARP_DEFAULT_LOG_DIRS"] = "yes";

        Assert.Contains("Write log.dirs instead", container.Error());
    }
}
