using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Unit.Broker.Config;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Security;

public sealed class NodeSecurityTests
{
    private const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private const string Handlers = "org.apache.kafka.common.security.oauthbearer.OAuthBearer";
    private const string Tls = "listeners=PLAINTEXT://h:1,CONTROLLER://h:29793,S://h:3"
        + "~listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,S:SSL~";

    private const string Sasl = Tls + "sasl.enabled.mechanisms=PLAIN"
        + "~listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,S:SASL_PLAINTEXT~";

    private const string Jaas = Sasl + "listener.name.s.plain.sasl.jaas.config=";
    private const string OAuth = Sasl + "sasl.enabled.mechanisms=OAUTHBEARER~listener.name.s.oauthbearer.sasl.jaas."
        + "config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;~";

    private const string Unsigned = OAuth + "listener.name.s.oauthbearer.sasl.jaas.config="
        + $"{Handlers}LoginModule required unsecuredLoginStringClaim_sub=a;~";

    [Theory]
    [InlineData(Tls, "no keystore")]
    [InlineData(Tls + "ssl.keystore.location=/no/such.jks", "ssl.keystore.location")]
    [InlineData(Tls + "listener.name.s.ssl.client.auth=REQUIRED", "listener.name.s.ssl.client.auth")]
    [InlineData(Tls + "ssl.enabled.protocols=TLSv1", "TLSv1.2 or TLSv1.3")]
    [InlineData(Tls + "ssl.cipher.suites=AES", "IANA")]
    [InlineData(Tls + "ssl.principal.mapping.rules=RULE:a/b", "neither DEFAULT")]
    [InlineData(Tls + "listener.name.s.ssl.engine.factory.class=a.B", "a.B is not built in")]
    [InlineData(Sasl + "sasl.enabled.mechanisms=plain", "one or more of PLAIN")]
    [InlineData(Sasl + "inter.broker.listener.name=S", "sasl.mechanism.inter.broker.protocol")]
    [InlineData(Sasl + $"sasl.jaas.config={Module};", "Set listener.name.s.plain.sasl.jaas.config")]
    [InlineData(Sasl + "listener.name.s.plain.sasl.server.callback.handler.class=a.B", "a.B is not built in")]
    [InlineData(Jaas + "com.sun.security.auth.module.LdapLoginModule required;", "cannot be loaded")]
    [InlineData(Jaas + Module + " user_a=\"${env:secret}\";", "no config provider resolved")]
    [InlineData(Jaas + Module + " user_a=secret", "semicolon")]
    [InlineData(Jaas + Module + ";~inter.broker.listener.name=S~sasl.mechanism.inter.broker.protocol=PLAIN",
        "username")]
    [InlineData(OAuth + "sasl.oauthbearer.jwks.endpoint.url=file:/keys", "expected.audience")]
    [InlineData(OAuth, "no JWKS to check tokens against. Set sasl.oauthbearer.jwks.endpoint.url.")]
    [InlineData(Jaas + Module + ";~super.users=User:a", "super.users is set, but without an authorizer")]
    [InlineData(Jaas + Module + ";~allow.everyone.if.no.acl.found=false", "or remove allow.everyone.if.no.acl.found")]
    [InlineData(Unsigned + "inter.broker.listener.name=S~sasl.mechanism.inter.broker.protocol=OAUTHBEARER"
        + $"~sasl.login.callback.handler.class={Handlers}LoginCallbackHandler", "sasl.login.callback.handler.class")]
    [InlineData(Tls + "ssl.truststore.password=secret", "ssl.truststore.location is not set")]
    [InlineData(Tls + "ssl.keystore.key=secret~ssl.keystore.type=JKS", "needs PEM")]
    [InlineData(Tls + "ssl.keystore.key=secret~ssl.key.password=secret", "not encrypted")]
    public void Start_ConfigThatCannotProtect_IsRefused(string changes, string cause)
    {
        string message = Assert.Throws<NodeConfigException>(() => Create(changes)).Message;
        Assert.Contains(cause, message);
        Assert.DoesNotContain("secret", message);
    }

    [Theory]
    [InlineData("sasl.oauthbearer.expected.issuer", "idp")]
    [InlineData("listener.name.s.oauthbearer.sasl.oauthbearer.expected.audience", "kafka")]
    [InlineData("listener.name.S.sasl.oauthbearer.jwks.endpoint.url", "file:/keys")]
    [InlineData("sasl.oauthbearer.jwks.url", "file:/keys")]
    [InlineData("listener.name.s.oauthbearer.jwks.url", "file:/keys")]
    [InlineData("sasl.server.callback.handler.class", Handlers + "ValidatorCallbackHandler")]
    public void Start_SignedTokensWithoutAJwks_NamesCauseAndRemedies(string key, string value) => Assert.Contains(
        $"although {key} asks for signed tokens",
        Assert.Throws<NodeConfigException>(() => Create($"{Unsigned}{key}={value}")).Message);

    [Fact]
    public void Start_UnsignedTokensAskedForByName_AreAccepted()
    {
        string remedy = Assert.Throws<NodeConfigException>(() => Create(OAuth)).Message.Split(' ')[^1];

        using NodeSecurity byClass = Create(OAuth + remedy);
        using NodeSecurity byOption = Create(Unsigned);

        Assert.True(byClass.Of("S")!.AcceptsUnsignedTokens);
        Assert.True(byOption.Of("S")!.AcceptsUnsignedTokens);
    }

    [Theory]
    [InlineData("super.users=")]
    [InlineData("super.users=User:a~authorizer.class.name=")]
    [InlineData("super.users=User:a~allow.everyone.if.no.acl.found=true")]
    public void Parse_LoginsThatAreMeantToHaveNoAcls_AreAccepted(string changes) =>
        Assert.Null(TestConfigs.Error(Sasl + changes));

    [Theory]
    [InlineData("sasl.jaas.config=x", "write listener.name.<listener>.<mechanism>.sasl.jaas.config")]
    [InlineData("listener.name.s.PLAIN.sasl.jaas.config=x", "write listener.name.s.plain.sasl.jaas.config")]
    [InlineData("listener.name.plaintext.plain.sasl.jaas.config=x", "PLAINTEXT does not use SASL")]
    public void Warnings_MisplacedKey_NameTheRightOne(string change, string advice) =>
        Assert.Contains(advice, Assert.Single(ConfigWarnings.Of(TestConfigs.Parse($"{Jaas}x~{change}"))));

    [Theory]
    [InlineData("sasl.oauthbearer.expected.issuer=idp", "sasl.oauthbearer.expected.issuer has no effect")]
    [InlineData("sasl.mechanism.controller.protocol=PLAIN", "controller.protocol has no effect")]
    [InlineData("listener.name.s.gssapi.connections.max.reauth.ms=1", "reauth.ms has no effect")]
    [InlineData("listener.name.s.plain.sasl.enabled.mechanisms=PLAIN", "mechanisms has no effect")]
    [InlineData(Jaas + Module + " user_a=x User_b=y;", "User_b for PLAIN on listener S has no effect")]
    public void Warnings_KeyThatNothingReads_NameIt(string change, string text)
    {
        using NodeSecurity security = Create($"{Jaas}{Module};~connections.max.reauth.ms=1~{change}");
        Assert.Contains(text, Assert.Single(security.Warnings()));
    }

    [Fact]
    public void Start_UrlOutsideTheAllowList_IsRefused()
    {
        const string Allow = "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file:/other";
        const string Lines = OAuth + "sasl.oauthbearer.jwks.endpoint.url=file:/keys"
            + "~sasl.oauthbearer.expected.issuer=idp~sasl.oauthbearer.expected.audience=kafka";
        Assert.Contains("allowed.urls", Assert.Throws<NodeConfigException>(() => Create(Lines, Allow)).Message);
        using NodeSecurity security = Create(Lines, Allow + ",file:/keys");
        Assert.False(security.Of("S")!.AcceptsUnsignedTokens);
    }

    [Theory]
    [InlineData("listener.name.s.plain.sasl.jaas.config", false)]
    [InlineData("listener.name.s.connections.max.reauth.ms", false)]
    [InlineData("listener.name.s.max.connections", true)]
    public void ListenerKey_AsDefaultOfAllBrokers_IsAllowedOnlyForLimits(string key, bool isAllowed) =>
        Assert.Equal(isAllowed, BrokerConfigs.CheckDynamic([key], isForAll: true) is null);

    [Fact]
    public void JaasFile_ContextOfTheListener_OverridesKafkaServer()
    {
        string file = Path.GetTempFileName();
        File.WriteAllText(file, $"KafkaServer {{{Module} user_a=x;}}; s.KafkaServer {{{Module} user_b=\"${{p}}\";}};");
        using NodeSecurity security = Create(Sasl, $"-Xmx1g -Djava.security.auth.login.config={file} -Dp=y");
        File.Delete(file);
        Assert.Equal("User:b", security.CheckPassword("b", "y"));
        Assert.Null(security.CheckPassword("a", "x") ?? security.CheckPassword("c", ""));
    }

    private static NodeSecurity Create(string changes, string? javaOptions = null) => new(
        TestConfigs.Parse(changes), () => MetadataImage.Empty, javaOptions, new ManualTime(), NullLogger.Instance,
        ConditionLog.NewBoard(new ManualTime(), NullLogger.Instance));
}
