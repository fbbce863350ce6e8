using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Tests.Unit.Broker.Config;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class ServerCheckTests
{
    private const string Authorizer = $"{AuthorizerOptions.ClassKey}={AuthorizerOptions.StandardClass}";

    private static readonly Lazy<LocalAuthority> Authority = new(() =>
    {
        Require.Keys();
        return LocalAuthority.Create();
    });

    private static readonly Lazy<(string Certificate, string Key)> Own =
        new(() => Authority.Value.Issue("n", ["127.0.0.1", "*.a.test"], 9));

    private static string Tls => "listeners=PLAINTEXT://:1,OUT://n.a.test:2,CONTROLLER://:29793"
        + "~listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUT:SSL,CONTROLLER:SSL"
        + $"~ssl.keystore.type=PEM~ssl.keystore.key={Own.Value.Key}"
        + $"~ssl.keystore.certificate.chain={Own.Value.Certificate}"
        + $"~ssl.truststore.type=PEM~ssl.truststore.certificates={Authority.Value.CertificatePem}";

    [Theory]
    [InlineData("remote.log.storage.system.enable=true", "needs an object store")]
    [InlineData("kraftsharp.admin.tokens=admin:a,b", "role:token")]
    [InlineData("schema.registry.listeners=https://127.0.0.1:1", "https needs")]
    [InlineData("schema.registry.listeners=http://a.test:1", "must be an address")]
    [InlineData(Authorizer, "would deny each other")]
    public void Run_WrongValue_NamesIt(string changes, string text) => Assert.Contains(text, ErrorOf(changes));

    [Theory]
    [InlineData("")]
    [InlineData($"{Authorizer}~super.users=User:ANONYMOUS")]
    [InlineData($"{Authorizer}~allow.everyone.if.no.acl.found=true")]
    [InlineData($"{Authorizer}~inter.broker.listener.name=OUT~ssl.client.auth=required")]
    [InlineData("controller.quorum.voters=1@b.test:29793~ssl.endpoint.identification.algorithm=")]
    public void Run_WorkingConfig_Passes(string changes) => Assert.Null(ErrorOf($"{Tls}~{changes}"));

    [Theory]
    [InlineData("controller.quorum.voters=1@b.test:29793")]
    [InlineData("advertised.listeners=PLAINTEXT://c.test:1,OUT://b.test:2")]
    public void Run_CertificateLacksAHost_NamesIt(string changes) =>
        Assert.Contains("not for b.test", ErrorOf($"{Tls}~{changes}"));

    [Theory]
    [InlineData("kraftsharp.admin.tls.certificate.file")]
    [InlineData("kraftsharp.admin.tls.key.file")]
    public void Run_HalfOfTheAdminCertificate_FailsBesideAListenerWithTls(string key)
    {
        string https = $"{Tls}~kraftsharp.admin.listeners=https://127.0.0.1:3";

        Assert.Null(ErrorOf(https));
        Assert.Contains("https needs", ErrorOf($"{https}~{key}=admin.pem"));
    }

    [Theory]
    [InlineData("required")]
    [InlineData("requested")]
    public void Run_ClientCertificatesWithoutATruststore_Fails(string policy) => Assert.Contains(
        "any public CA could log in", ErrorOf($"{Tls}~-ssl.truststore.certificates~ssl.client.auth={policy}"));

    [Fact]
    public void Run_KeyOfAnotherCertificate_Fails() =>
        Assert.Contains("no certificate matches", ErrorOf($"{Tls}~ssl.keystore.key={Authority.Value.KeyPem}"));

    [Fact]
    public void Run_OtherAuthority_FailsOnlyBetweenNodes()
    {
        Require.Keys();
        string other = $"ssl.truststore.certificates={LocalAuthority.Create().CertificatePem}";

        Assert.Contains("listener CONTROLLER would fail", ErrorOf($"{Tls}~{other}"));
        Assert.Null(ErrorOf($"{Tls}~listener.name.out.{other}"));
    }

    [Fact]
    public void Run_ExpiredCertificate_Fails()
    {
        Require.Keys();
        using ECDsa key = ECDsa.Create();
        key.ImportFromPem(Own.Value.Key);
        using X509Certificate2 old = new CertificateRequest("CN=n.a.test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(30));

        Assert.Contains(
            "expired", ErrorOf($"{Tls}~listener.name.out.ssl.keystore.certificate.chain={old.ExportCertificatePem()}"));
    }

    [Fact]
    public void Run_UnknownKey_OnlyWarns()
    {
        List<string> warnings = [];

        ServerCheck.Run(TestConfigs.Parse("a.b=c"), warnings.Add);

        Assert.Equal(["configuration a.b is not known: ignored"], warnings);
    }

    [Theory]
    [InlineData("MIIEvAIB=", false)]
    [InlineData("MIIEvAIB=1", false)]
    [InlineData("MIIEvAIB.name=", false)]
    [InlineData("MIIEvAIB.name=1", true)]
    public void Run_UnknownLine_IsNamedUnlessItCanBeAPartOfAKey(string line, bool isNamed)
    {
        List<string> warnings = [];

        ServerCheck.Run(TestConfigs.Parse(line), warnings.Add);

        Assert.Equal(isNamed, Assert.Single(warnings).Contains("MIIEvAIB"));
    }

    private static string? ErrorOf(string changes)
    {
        try
        {
            ServerCheck.Run(TestConfigs.Parse(changes), static _ => { });
            return null;
        }
        catch (NodeConfigException error)
        {
            return error.Message;
        }
    }
}
