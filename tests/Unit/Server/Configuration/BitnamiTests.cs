using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Cli.Server;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Server.Configuration;
using KRaftSharp.Testing.Storage;

namespace KRaftSharp.Tests.Unit.Server.Configuration;

/// <summary>The variables of Compose files that were written for the bitnami/kafka image.</summary>
public sealed class BitnamiTests
{
    private const string Node = """
        CFG_NODE_ID=0 CFG_PROCESS_ROLES=controller,broker CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
        CFG_CONTROLLER_QUORUM_VOTERS=0@a:9093 CFG_LISTENERS=CLIENT://a:9092,CONTROLLER://a:9093
        CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT CFG_INTER_BROKER_LISTENER_NAME=CLIENT
        """;

    private const string Map = "CFG_LISTENER_SECURITY_PROTOCOL_MAP=";
    private const string Three = "CFG_CONTROLLER_QUORUM_VOTERS=0@a:9093,1@b:9093,2@c:9093";
    private const string Users = "CLIENT_USERS=app,ops CLIENT_PASSWORDS=one;two";
    private const string Tls = $"{Node} {Map}CLIENT:SSL,CONTROLLER:PLAINTEXT";
    private const string Certs = "/opt/bitnami/kafka/config/certs/";

    private const string Initial =
        "INITIAL_CONTROLLERS=0@a:9093:JEXY6aqzQY-32P5TStzaFg,1@b:9093:MvDxzVmcRsaTz33bUuRU6A";

    private const string Sasl =
        $"{Node} {Map}CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN";

    private const string SaslQuorum =
        $"{Map}CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN";

    [Theory]
    [InlineData("CFG_NUM_PARTITIONS=4", "num.partitions", "4")]
    [InlineData($"{Node} NODE_ID=0 ENABLE_KRAFT=yes MAX_MESSAGE_BYTES=7", "message.max.bytes", "7")]
    [InlineData($"{Node} LOGS_DIRS=/mine", "log.dirs", "/mine")]
    [InlineData(Node, "transaction.state.log.min.isr", "1")]
    [InlineData($"{Node} {Three}", "offsets.topic.replication.factor", "3")]
    [InlineData($"{Node} CFG_DEFAULT_REPLICATION_FACTOR=3", "offsets.topic.replication.factor", "3")]
    [InlineData($"{Node} {Three} CFG_OFFSETS_TOPIC_REPLICATION_FACTOR=2", "transaction.state.log.min.isr", "1")]
    [InlineData($"CFG_NODE_ID=1 {Three}", "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093")]
    [InlineData($"CFG_NODE_ID=1 {Initial}", "controller.quorum.bootstrap.servers", "a:9093,b:9093")]
    [InlineData($"{Sasl} {Users}", "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512")]
    [InlineData($"{Sasl} {Users} {SaslQuorum}", "listener.name.controller.sasl.enabled.mechanisms", "PLAIN")]
    [InlineData(
        $"{Sasl} {Users} CFG_LISTENER_NAME_CLIENT_SCRAM_SHA_256_SASL_JAAS_CONFIG=own",
        "listener.name.client.scram-sha-256.sasl.jaas.config", "own")]
    [InlineData(
        $"{Node} CFG_LISTENERS=CLIENT://a:1,CLIENT_SSL://a:2,CONTROLLER://a:9093 "
            + $"{Map}CLIENT:PLAINTEXT,CLIENT_SSL:PLAINTEXT,CONTROLLER:PLAINTEXT "
            + "CFG_LISTENER_NAME_CLIENT_SSL_SSL_CLIENT_AUTH=none CFG_LISTENER_NAME_CLIENT_SSL_CLIENT_AUTH=required",
        "listener.name.client_ssl.ssl.client.auth", "none")]
    public void Variables_OfThatImage_GiveTheKey(string variables, string key, string value)
    {
        NodeConfig config = new Container(variables).Load().Config;

        Assert.Equal(value, config.Properties[key]);
        Assert.Empty(config.UnknownKeys);
    }

    [Theory]
    [InlineData($"{Node} NODE_ID=1", "KAFKA_CFG_NODE_ID differs from KAFKA_NODE_ID")]
    [InlineData($"{Node} NODE_ID_COMMAND=hostname", "Set KAFKA_CFG_NODE_ID")]
    [InlineData($"{Node} {Users}", "the node would be open")]
    [InlineData($"{Node} {Initial}", "name different nodes")]
    [InlineData($"{Node} INITIAL_CONTROLLERS=0@a:9093", "KAFKA_INITIAL_CONTROLLERS: No colon")]
    [InlineData(Sasl, "Set KAFKA_CLIENT_USERS")]
    [InlineData($"{Sasl} CLIENT_USERS=app", "one password for each user")]
    [InlineData($"{Sasl} CLIENT_PASSWORDS_FILE=/missing", "KAFKA_CLIENT_PASSWORDS_FILE: cannot read /missing")]
    [InlineData($"{Sasl} {Users} {Three}", "KAFKA_INTER_BROKER_PASSWORD is not set")]
    [InlineData($"{Sasl} {Users} {Three} {SaslQuorum} INTER_BROKER_PASSWORD=x", "KAFKA_CONTROLLER_PASSWORD is not")]
    [InlineData($"{Node} {Map}CLIENT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT", "SASL_MECHANISM_CONTROLLER_PROTOCOL")]
    [InlineData(Tls, "kafka.keystore.jks is missing")]
    [InlineData($"{Tls} CFG_SSL_KEYSTORE_LOCATION=/own", "kafka.truststore.jks is missing")]
    [InlineData($"{Tls} TLS_TYPE=P12", "Write JKS or PEM")]
    public void Variables_ThatCannotBeFollowed_AreRefusedWithTheRemedy(string variables, string message) =>
        Assert.Contains(message, new Container(variables).Error());

    [Theory]
    [InlineData("LOG_RETENTION_MS=60000", "log.retention.ms", "60000", "applies here")]
    [InlineData("LOG_RETENTION_MS=60000 CFG_LOG_RETENTION_HOURS=720", "log.retention.ms", null, "is ignored")]
    [InlineData("LOG_ROLL_MS=5 CFG_LOG_ROLL_MS=7", "log.roll.ms", "7", "is ignored")]
    [InlineData("SECURITY_INTER_BROKER_PROTOCOL=PLAINTEXT", "security.inter.broker.protocol", null, "is ignored")]
    [InlineData("COMPRESSION_TYPE=x LOG_ROLL_MS=5 MIN_INSYNC_REPLICAS=x", "log.roll.ms", "5", "is ignored")]
    public void Variable_ThatThatImageIgnores_WarnsAndGivesWayInAConflict(
        string variables, string key, string? value, string warning)
    {
        NodeSetup setup = InImage(variables).Load();

        Assert.Equal(value, setup.Config.Properties.GetValueOrDefault(key));
        Assert.StartsWith($"KAFKA_{variables.Split('=')[0]} {warning}", setup.Warnings[0]);
        Assert.Empty(setup.Config.UnknownKeys);
    }

    [Fact]
    public void Variable_ThatThatImageFollows_NeitherWarnsNorGivesWay()
    {
        Assert.Empty(InImage("NUM_PARTITIONS=3 ENABLE_KRAFT=yes").Load().Warnings);
        Assert.Contains("num.partitions", InImage("NUM_PARTITIONS=x LOG_ROLL_MS=5").Error());
    }

    [Fact]
    public void Users_OnASingleNode_AreTheOnlyOnesWithAKnownPassword()
    {
        NodeSetup setup = new Container($"{Sasl} {Users}").Load();
        IReadOnlyDictionary<string, string> options = Jaas(setup, "client.plain");

        Assert.Equal(("one", "two"), (options["user_app"], options["user_ops"]));
        Assert.Equal(options["password"], options["user_user"]);
        Assert.NotEqual(options["password"], Jaas(new Container($"{Sasl} {Users}").Load(), "client.plain")["password"]);
        Assert.Equal(["app", "ops", "app", "ops"], setup.ScramUsers.Keys.Select(user => user.Name));
    }

    [Fact]
    public void Password_FromAFileWithAnyCharacters_IsKept()
    {
        const string Password = """a "b" \c ${env:d}; //""";
        Container container = new($"{Sasl} {Users} {Three} INTER_BROKER_USER=k INTER_BROKER_PASSWORD_FILE=/secret");
        container.Files["/secret"] = Password + "\n";

        Assert.Equal(Password, Jaas(container.Load(), "client.plain")["user_k"]);
    }

    [Fact]
    public void SeparateRoles_WithScram_GiveTheControllerTheUsersAndTheBrokerItsLogins()
    {
        const string Common = $"{Sasl} {Users} {SaslQuorum} CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-512 "
            + "INTER_BROKER_USER=k INTER_BROKER_PASSWORD=kk CONTROLLER_PASSWORD=cc";
        NodeSetup controller =
            new Container($"{Common} CFG_PROCESS_ROLES=controller CFG_LISTENERS=CONTROLLER://a:9093").Load();
        NodeSetup broker =
            new Container($"{Common} CFG_PROCESS_ROLES=broker CFG_NODE_ID=5 CFG_LISTENERS=CLIENT://b:9092").Load();

        Assert.Equal("kk", controller.ScramUsers[(ScramAlgorithm.Sha512, "k")]);
        Assert.Equal("one", controller.ScramUsers[(ScramAlgorithm.Sha256, "app")]);
        Assert.Equal(["username", "password", "user_controller_user"], Jaas(controller, "controller.plain").Keys);
        Assert.Equal("cc", Jaas(broker, "controller.plain")["password"]);
        Assert.Equal("k", Jaas(broker, "client.scram-sha-512")["username"]);
        Assert.Contains("need 3 brokers", Assert.Single(broker.Warnings));
    }

    [Fact]
    public void JaasFile_Mounted_ReplacesTheEntries()
    {
        Container container = new($"{Sasl} {Three} OPTS=-Djava.security.auth.login.config=/jaas");
        container.Files["/jaas"] = "";

        Assert.DoesNotContain(container.Load().Config.Properties.Keys, key => key.Contains("jaas"));
    }

    [Theory]
    [InlineData("", "ssl.client.auth", "required")]
    [InlineData("TLS_CLIENT_AUTH=none", "ssl.client.auth", "none")]
    [InlineData("TLS_CLIENT_CLIENT_AUTH=requested", "listener.name.client.ssl.client.auth", "requested")]
    [InlineData("", "ssl.keystore.location", Certs + "kafka.keystore.jks")]
    [InlineData("", "ssl.truststore.location", "/bitnami/kafka/config/certs/kafka.truststore.jks")]
    [InlineData("TLS_TRUSTSTORE_FILE=/trust", "ssl.truststore.location", "/trust")]
    [InlineData("CERTIFICATE_PASSWORD=p", "ssl.truststore.password", "p")]
    [InlineData("TLS_TYPE=PEM", "ssl.keystore.key", "key")]
    [InlineData("TLS_TYPE=PEM CERTIFICATE_PASSWORD=p", "ssl.truststore.password", null)]
    [InlineData("TLS_TYPE=PEM CERTIFICATE_PASSWORD=p", "ssl.key.password", null)]
    [InlineData("", "log.dirs", "/bitnami/kafka/data")]
    public void Files_InTheFoldersOfThatImage_GiveTheKey(string variables, string key, string? value)
    {
        Container container = new($"{Tls} {variables}");
        container.Files["/bitnami/kafka/config/certs/kafka.truststore.jks"] = "";
        foreach (string name in "keystore.jks keystore.pem keystore.key truststore.jks truststore.pem".Split(' '))
        {
            container.Files[$"{Certs}kafka.{name}"] = name.Split('.')[1];
        }

        Assert.Equal(value, container.Load().Config.Properties.GetValueOrDefault(key));
    }

    [Fact]
    public void ClusterId_OfAVariable_FormatsANewVolumeButDoesNotRefuseAnOldOne()
    {
        MemoryStorage storage = new();

        Assert.Equal("one", FirstStart.FormatIfNew(storage, Load($"{Node} KRAFT_CLUSTER_ID=one"), null));
        Assert.Equal("one", FirstStart.FormatIfNew(storage, Load($"{Node} CLUSTER_ID=two"), null));
        Assert.False(Load($"{Node} SKIP_KRAFT_STORAGE_INIT=true").FormatsItself);
    }

    [Fact]
    public void InitialController_FormatsASecondVolume_KeepsItsIdAsAVoterButNotAsALogDirectory()
    {
        NodeSetup setup = Load($"CFG_NODE_ID=1 CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:9093 {Initial}");

        (MetaProperties lost, MetaProperties next) = (Format(new()), Format(new()));

        Assert.All([lost, next], one => Assert.Equal(setup.InitialControllers![1].DirectoryId, one.DirectoryId));
        Assert.NotEqual(lost.LogDirectoryId, next.LogDirectoryId);

        MetaProperties Format(MemoryStorage volume)
        {
            FirstStart.FormatIfNew(volume, setup, null);
            return MetaProperties.Read(volume, setup.Config.MetadataDirectory)!;
        }
    }

    [Fact]
    public void DynamicQuorum_IsFoundedOnlyByTheInitialControllers()
    {
        StorageFormat format = new("id", []);
        NodeSetup unknown = Load("CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:9093");

        Assert.Equal(2, Load($"CFG_NODE_ID=1 {Initial}").Complete(format).InitialControllers?.Count);
        Assert.True(Load($"CFG_NODE_ID=2 {Initial}").Complete(format).HasNoInitialControllers);
        Assert.Contains("Set KAFKA_INITIAL_CONTROLLERS", Assert.Throws<NodeConfigException>(
            () => FirstStart.FormatIfNew(new MemoryStorage(), unknown, null)).Message);
    }

    private static Container InImage(string variables) => new($"{Node} {variables} KRAFTSHARP_IMAGE_VARIABLES="
        + string.Join(',', variables.Split(' ').Select(one => "KAFKA_" + one.Split('=')[0])));

    private static NodeSetup Load(string variables) => new Container(variables).Load();

    private static IReadOnlyDictionary<string, string> Jaas(NodeSetup setup, string prefix) =>
        JaasConfig.Parse(setup.Config.Properties[$"listener.name.{prefix}.sasl.jaas.config"]).Options;
}
