using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Tests.Unit.Architecture;

namespace KRaftSharp.Tests.Unit.Broker.Config;

public sealed class NodeConfigRulesTests
{
    private const string Map = "listener.security.protocol.map=";
    private const string Jaas = "listener.name.plaintext.plain.sasl.jaas.config=M required user_a=\"${env:secret}\";";

    private static readonly string[] Values = ["", "-2", "-1", "0", "1", "1000", "2147483647", "x", "true"];

    // Kafka's config classes accept these. The first two protect or keep data; Kafka fails later on the others.
    private static readonly string[] RefusedOnlyHere =
    [
        "only PLAINTEXT is supported", "authorizer.class.name=",
        "value  for configuration metadata.log.dir", ":99999", "replica.selector.class",
    ];

    // Kafka compares a cordon with log.dirs as text, and this server as a path.
    [Fact]
    public void Parse_RecordedVariants_AgreesWithKafka() => AssertAgrees(Recorded("variants.txt")
        .Select(line => (line[2..], line[0] == '+' || line[2..] == "cordoned.log.dirs=/data/")));

    [Fact]
    public void Parse_EveryKeyWithBoundaryValues_AgreesWithKafka() => AssertAgrees(
        Recorded("values.txt").SelectMany(line =>
            Values.Select((value, i) => ($"{line[(Values.Length + 1)..]}={value}", line[i] == '+'))));

    [Theory]
    [InlineData(Map + "PLAINTEXT:sasl_plaintext,CONTROLLER:PLAINTEXT~sasl.enabled.mechanisms=", "one or more of")]
    [InlineData("listener.name.plaintext.principal.builder.class=a.B", "plaintext.principal.builder.class=a.B")]
    [InlineData("inter.broker.listener.name=PLAINTEXT\u00a0", "invisible character U+00A0")]
    [InlineData("-process.roles", "Missing required configuration \"process.roles\"")]
    [InlineData("log.retention.minutes=0", "configuration log.retention.minutes")]
    [InlineData("listener.name.plaintext.max.connections=many", "plaintext.max.connections: it must be a number")]
    [InlineData("log.dirs=${env:MISSING}/a", "log.dirs: it has a variable")]
    [InlineData("kraftsharp.admin.tokens=reader:secret,admin:${env:MISSING}", "Invalid value [hidden]")]
    [InlineData("delegation.token.secret.key=${env:MISSING}", "secret.key: it has a variable")]
    [InlineData(Map + "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT~" + Jaas,
        "[hidden] for configuration listener.name.plaintext.plain.sasl.jaas.config: it has a variable")]
    public void Parse_UnsafeValue_NamesKeyAndCause(string changes, string expected) =>
        Assert.Contains(expected, TestConfigs.Error(changes));

    [Theory]
    [InlineData("ssl.client.auth=required", "ssl.client.auth has no effect")]
    [InlineData("listener.name.plaintext.ssl.key.password=secret", "no listener uses TLS")]
    [InlineData(Jaas, "no listener uses SASL")]
    [InlineData("listener.name.PLAINTEXT.max.connections=1", "no such listener")]
    [InlineData("listener.name.plaintext.socket.request.max.bytes=1", "not read per listener")]
    [InlineData("broker.rack=${env:secret}", "broker.rack is used literally")]
    [InlineData("broker.session.timeout.ms=3000", "more than half")]
    [InlineData("broker.session.timeout.ms=9000~kraftsharp.silence.timeout.ms=900", "is set and overrides it")]
    [InlineData("kraftsharp.silence.timeout.ms=1", "raised to its minimum")]
    [InlineData("controller.quorum.voters=1@127.0.0.1:9093", "controller.quorum.voters has port 9093")]
    [InlineData("super.users=secret~config.providers.a.class=b~listener.name.plaintext.max.connections=1", "super")]
    public void Warnings_SuspiciousKey_IsNamedWithoutItsValue(string changes, string expected)
    {
        string warning = Assert.Single(ConfigWarnings.Of(TestConfigs.Parse(changes)));
        Assert.Contains(expected, warning);
        Assert.DoesNotContain("secret", warning);
    }

    [Theory]
    [InlineData("-log.dirs", "/tmp/kafka-logs")]
    [InlineData("-log.dirs~log.dir=/a, /b", "/a|/b")]
    [InlineData("log.dir=/a", "/data")]
    public void LogDirectories_LogDirOrNothing_AreKafkas(string changes, string expected) =>
        Assert.Equal(expected.Split('|'), TestConfigs.Parse(changes).LogDirectories);

    [Theory]
    [InlineData("listeners=PLAINTEXT://:1,CONTROLLER://0.0.0.0:2", "node.example.com:1 127.0.0.1:29793")]
    [InlineData("advertised.listeners=PLAINTEXT://:1,CONTROLLER://:2", "node.example.com:1 node.example.com:2")]
    public void AdvertisedListeners_WithoutHost_GetAReachableOne(string changes, string expected) => Assert.Equal(
        expected.Split(' '), TestConfigs.Parse(changes).AdvertisedListeners.Select(one => $"{one.Host}:{one.Port}"));

    [Fact]
    public void Assignors_GivenByClass_AreUsedByName() =>
        Assert.Equal(["range"], GroupCoordinatorOptions.From(TestConfigs.Parse(
        "group.consumer.assignors=org.apache.kafka.coordinator.group.assignor.RangeAssignor")).ConsumerAssignors);

    [Fact]
    [Trait("Category", "Slow")]
    public void Parse_DamagedVariants_ThrowsOnlyConfigErrors()
    {
        string[] pieces = [":", ",", "@", "[", "]", "://", " ", "-", "0", "99999999999", "\0", "é", ""];
        string[] variants = [.. Recorded("variants.txt").Select(line => $"{TestConfigs.Base}~{line[2..]}")];
        Random random = new(17);
        for (int i = 0; i < 3000; i++)
        {
            string text = variants[random.Next(variants.Length)];
            int at = random.Next(text.Length - 2);
            text = text.Remove(at, random.Next(3)).Insert(at, pieces[random.Next(pieces.Length)]);
            Dictionary<string, string> properties = TestConfigs.Properties(text);
            Exception? error = Record.Exception(() =>
            {
                if (random.Next(2) == 0)
                {
                    ServerDefaults.AddTo(properties, "/data");
                }

                return ConfigWarnings.Of(NodeConfig.Parse(properties)).Count();
            });
            Assert.True(error is null or NodeConfigException, $"{text}: {error?.Message}");
        }
    }

    private static IEnumerable<string> Recorded(string file) =>
        SourceTree.Lines($"tests/Unit/Broker/Config/Recorded/{file}").Where(line => line[0] != '#');

    private static void AssertAgrees(IEnumerable<(string Changes, bool IsAccepted)> cases)
    {
        string[] differences =
        [
            .. from one in cases
               let error = TestConfigs.Error(one.Changes)
               where error is null ? !one.IsAccepted : one.IsAccepted && !RefusedOnlyHere.Any(error.Contains)
               select $"{one.Changes}: {error ?? "accepted"}",
        ];
        Assert.True(differences.Length == 0, string.Join('\n', differences));
    }

    [Theory]
    [InlineData("node.id", "\"1\"")]
    [InlineData("process.roles", "'broker,controller'")]
    public void NodeConfig_QuotedValue_GetsAdvice(string key, string value) => Assert.Contains(
        $"remove the quotes around the value of {key}",
        Assert.Throws<NodeConfigException>(() => NodeConfig.Parse([new(key, value)])).Message);
}
