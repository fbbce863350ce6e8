namespace KRaftSharp.Tests.Unit.Server.Configuration;

public sealed class SingleNodeRulesTests
{
    private const string OfImage = "LISTENERS=PLAINTEXT://a:1,CONTROLLER://a:2 CONTROLLER_QUORUM_VOTERS=1@a:2 "
        + "KRAFTSHARP_IMAGE_DEFAULTS=voters,listeners";

    [Theory]
    [InlineData("CLIENT_USERS=app CLIENT_PASSWORDS=secret", "KAFKA_CLIENT_USERS is meant")]
    [InlineData("CFG_CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1 CERTIFICATE_PASSWORD=secret", "KAFKA_CERTIFICATE_PASSWORD")]
    [InlineData("CLIENT_PASSWORD=secret", "client.password is meant")]
    [InlineData("CFG_SASL_ENABLED_MECHANISMS=PLAIN", "sasl.enabled.mechanisms is meant")]
    [InlineData("SSL_KEYSTORE_LOCATION=/store", "ssl.keystore.location is meant")]
    [InlineData("LISTENER_NAME_A_PLAIN_SASL_JAAS_CONFIG=secret", "listener.name.a.plain.sasl.jaas.config is meant")]
    [InlineData("LISTENER_SECURITY_PROTOCOL_MAP=A:SASL_SSL,PLAINTEXT:PLAINTEXT", "listener.security.protocol.map is")]
    [InlineData("OPTS=-Djava.security.auth.login.config=/jaas", "The JAAS file in KAFKA_OPTS")]
    [InlineData($"{OfImage} SASL_ENABLED_MECHANISMS=PLAIN", "sasl.enabled.mechanisms is meant")]
    [InlineData("CFG_ZOOKEEPER_CONNECT=zookeeper:2181", "zookeeper.connect is set")]
    [InlineData("ZOOKEEPER_CONNECT=zookeeper:2181", "zookeeper.connect is set")]
    [InlineData("CFG_OFFSETS_TOPIC_REPLICATION_FACTOR=3", "offsets.topic.replication.factor=3 is meant")]
    [InlineData("MIN_INSYNC_REPLICAS=2", "min.insync.replicas=2 is meant")]
    [InlineData("QUORUM_VOTERS=1@a:1,2@b:1", "quorum.voters=1@a:1,2@b:1 is meant")]
    [InlineData($"{OfImage} DEFAULT_REPLICATION_FACTOR=3", "default.replication.factor=3 is meant")]
    public void Defaults_WhereALoginOrAClusterIsMeant_AreRefused(string variables, string start)
    {
        string error = new Container(variables).Error();

        Assert.StartsWith(start, error);
        Assert.DoesNotContain("secret", error);
    }

    [Theory]
    [InlineData("")]
    [InlineData(OfImage)]
    [InlineData("DEFAULT_REPLICATION_FACTOR=1 TLS_CLIENT_AUTH=none SSL_ENDPOINT_IDENTIFICATION_ALGORITHM=https")]
    [InlineData("LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL")]
    [InlineData("LISTENERS=PLAINTEXT://a:1,CONTROLLER://a:2 SASL_ENABLED_MECHANISMS=PLAIN")]
    [InlineData("CONTROLLER_QUORUM_VOTERS=1@localhost:9093 DEFAULT_REPLICATION_FACTOR=3")]
    [InlineData("PROCESS_ROLES=broker NODE_ID=2 DEFAULT_REPLICATION_FACTOR=3")]
    public void Defaults_WithoutSuchASign_Apply(string variables) =>
        Assert.Empty(new Container(variables).Load().Config.UnknownKeys);
}
