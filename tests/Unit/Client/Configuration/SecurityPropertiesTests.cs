using System.Buffers.Text;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Tests.Unit.Client.Configuration;

/// <summary><c>security.protocol</c>, <c>ssl.*</c> and <c>sasl.*</c>.</summary>
public sealed class SecurityPropertiesTests
{
    private const string Login = "org.apache.kafka.common.security.scram.ScramLoginModule required "
        + "username=\"alice\" password=\"a \\\"quoted\\\" one;\";";

    [Fact]
    public void Scram_IsReadFromJaas()
    {
        AdminOptions options = Read(
            ("security.protocol", "sasl_ssl"), ("sasl.mechanism", "SCRAM-SHA-512"), ("sasl.jaas.config", Login));

        Assert.Equal(SecurityProtocol.SaslSsl, options.SecurityProtocol);
        Assert.Equal(
            new SaslOptions
            {
                Mechanism = SaslMechanism.ScramSha512,
                UserName = "alice",
                Password = "a \"quoted\" one;",
            },
            options.Sasl);
    }

    [Theory]
    [InlineData("Module required username=\"a\"", "semicolon")]
    [InlineData("Module;", "login module")]
    [InlineData("Module required username;", "name=value")]
    [InlineData("Module required username=\"a;", "not closed")]
    public void Jaas_ThatMakesNoSense_IsRefusedWithoutShowingIt(string text, string reason)
    {
        KafkaConfigException error = Assert.Throws<KafkaConfigException>(() => Read(
            ("security.protocol", "SASL_SSL"), ("sasl.mechanism", "PLAIN"), ("sasl.jaas.config", text)));

        Assert.Contains(reason, error.Message);
        Assert.DoesNotContain("username", error.Message);
    }

    [Theory]
    [InlineData("M required username='me' password='my secret';", "my secret")]
    [InlineData("M required\r\n\tusername = \"me\" password\t= \"it's\" ; // it's a test", "it's")]
    [InlineData("/* a; */ M required/**/username=me // password='x'\n password='//\"/*;';", "//\"/*;")]
    [InlineData(@"M required username='me'password='\\\'\t\101\q';", "\\'\tAq")]
    [InlineData("M required username=me password=a/b+c==;", "a/b+c==")]
    [InlineData("M required username=me password='';", "")]
    public void Jaas_AnySpellingOfJava_GivesUserAndPassword(string text, string password) => Assert.Equal(
        new Dictionary<string, string> { ["username"] = "me", ["password"] = password },
        JaasConfig.Parse(text).Options);

    [Fact]
    public void Jaas_RandomText_IsParsedOrRejected_AndSurvivesQuoting()
    {
        Random random = new(1);
        for (int i = 0; i < 3000; i++)
        {
            string text = new(random.GetItems("ab07 \n=;/*\\'\"".AsSpan(), random.Next(12)));
            string quoted = text.Replace("\\", "\\\\").Replace("'", "\\'");

            Assert.Equal(text, JaasConfig.Parse($"M required p='{quoted}';").Options["p"]);
            Assert.All([text, $"M required {text};", $"M required p={text};"], (string line) =>
                Assert.True(Record.Exception(() => JaasConfig.Parse(line)) is null or SecurityConfigException));
        }
    }

    [Fact]
    public void Security_KeysOfLibrdkafka_AreRead()
    {
        Require.Keys();
        using ECDsa key = ECDsa.Create();
        using X509Certificate2 certificate = new CertificateRequest("CN=me", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        (string certificateFile, string keyFile) = (Path.GetTempFileName(), Path.GetTempFileName());
        File.WriteAllText(certificateFile, certificate.ExportCertificatePem());
        File.WriteAllText(keyFile, key.ExportPkcs8PrivateKeyPem());

        AdminOptions options = Read(
            ("security.protocol", "sasl_ssl"), ("sasl.mechanisms", "PLAIN"), ("sasl.username", "me"),
            ("sasl.password", "pw"), ("ssl.ca.location", certificateFile), ("ssl.key.location", keyFile),
            ("ssl.certificate.location", certificateFile), ("ssl.endpoint.identification.algorithm", "none"));
        File.Delete(certificateFile);
        File.Delete(keyFile);

        Assert.Equal(("me", "pw"), (options.Sasl!.UserName, options.Sasl.Password));
        Assert.Single(options.Tls.TrustedCertificates!);
        Assert.True(options.Tls.ClientCertificate!.HasPrivateKey);
        Assert.False(options.Tls.VerifyHostName);
    }

    [Fact]
    public void Protocol_ThatIsUnknown_IsRefusedInKafkasWords()
    {
        KafkaConfigException error = Assert.Throws<KafkaConfigException>(() => Read(("security.protocol", "TLS")));

        Assert.Equal("Invalid value TLS for configuration security.protocol: String must be one of (case insensitive): "
            + "SASL_SSL, PLAINTEXT, SSL, SASL_PLAINTEXT", error.Message);
    }

    [Fact]
    public void Sasl_WithoutAMechanismOfOurs_IsRefused() =>
        Assert.Throws<KafkaConfigException>(() => Read(("security.protocol", "SASL_PLAINTEXT")));

    [Fact]
    public void OAuth_WithoutAProvider_IsRefused() => Assert.Throws<KafkaConfigException>(
        () => Read(("security.protocol", "SASL_PLAINTEXT"), ("sasl.mechanism", "OAUTHBEARER")));

    [Fact]
    public void Tls_CertificatesAndRulesAreRead()
    {
        Require.Keys();
        using RSA key = RSA.Create(2048);
        using X509Certificate2 certificate = new CertificateRequest(
            "CN=me", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1).CreateSelfSigned(
                DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        string pem = certificate.ExportCertificatePem();

        TlsOptions tls = Read(
            ("security.protocol", "SSL"), ("ssl.truststore.certificates", pem + "\n" + pem),
            ("ssl.keystore.certificate.chain", pem + "\n" + pem), ("ssl.keystore.key", key.ExportPkcs8PrivateKeyPem()),
            ("ssl.enabled.protocols", "TLSv1.3"), ("ssl.endpoint.identification.algorithm", "")).Tls;

        Assert.Equal(2, tls.TrustedCertificates!.Count);
        Assert.True(tls.ClientCertificate!.HasPrivateKey);
        Assert.Single(tls.ClientCertificateChain!);
        Assert.Equal(SslProtocols.Tls13, tls.Protocols);
        Assert.False(tls.VerifyHostName);
    }

    [Theory]
    [InlineData("JKS", "ssl.truststore.location")]
    [InlineData("PEM", "ssl.truststore.location")]
    [InlineData("PKCS12", "ssl.truststore.location")]
    public void Tls_StoreThatCannotBeRead_IsRefused(string type, string reason)
    {
        KafkaConfigException error = Assert.Throws<KafkaConfigException>(() => Read(
            ("security.protocol", "SSL"), ("ssl.truststore.type", type), ("ssl.truststore.location", "/no/such")));

        Assert.Contains(reason, error.Message);
    }

    [Theory]
    [InlineData("sasl.jaas.config", "M required unsecuredLoginStringClaim_sub=me unsecuredLoginExtension_pool=a;")]
    [InlineData("sasl.oauthbearer.config", "principal=me  scope=x,y lifeSeconds=60 extension_pool=a")]
    public async Task OAuth_UnsecuredInEitherSpelling_MakesAToken(string key, string value)
    {
        OAuthBearerToken token = await Read(
            ("security.protocol", "SASL_SSL"), ("sasl.mechanism", "OAUTHBEARER"),
            ("enable.sasl.oauthbearer.unsecure.jwt", "true"), (key, value)).Sasl!.TokenProvider!(default);

        Assert.Equal("me", (string?)JsonNode.Parse(Base64Url.DecodeFromChars(token.Value.Split('.')[1]))!["sub"]);
        Assert.Equal("a", token.Extensions!["pool"]);
    }

    [Fact]
    public async Task OAuth_FileUrl_ReadsTheToken()
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "a.b.c\r\n");
        OAuthBearerToken token = await Read(
            ("security.protocol", "SASL_SSL"), ("sasl.mechanism", "OAUTHBEARER"),
            ("sasl.oauthbearer.token.endpoint.url", $"file:{file}")).Sasl!.TokenProvider!(default);
        File.Delete(file);

        Assert.Equal("a.b.c", token.Value);
    }

    [Fact]
    public void Kerberos_ServiceNameWithoutAMechanism_SelectsGssapi() => Assert.Equal(
        new SaslOptions { Mechanism = SaslMechanism.Gssapi, KerberosServiceName = "broker" },
        Read(("security.protocol", "SASL_SSL"), ("sasl.kerberos.service.name", "broker")).Sasl);

    private static AdminOptions Read(params (string Key, string Value)[] properties) => AdminOptions.FromProperties(
        properties.Append(("bootstrap.servers", "h:1")).Select(entry => KeyValuePair.Create(entry.Item1, entry.Item2)));
}
