using System.Text;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Tests.Unit.Server.Mirroring;

public sealed class SourceOptionsTests : IDisposable
{
    private const string FileProvider =
        "config.providers=f\nconfig.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider\n";

    private const string Plain = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=a\n";
    private const string OAuth = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n";
    private const string Endpoint = OAuth + "sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:1/\n";

    private readonly string _file = Portable.NewPathOnThisDrive();

    public SourceOptionsTests() => File.WriteAllText(_file, "key=top-secret");

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Variable_OfAStaticProvider_IsResolvedAndHidden()
    {
        using SourceOptions known = Open(Plain + "sasl.password=${f:FILE:key}", FileProvider);
        using SourceOptions unknown = Open(Plain + "sasl.password=${f:FILE:key}");

        Assert.Equal("top-secret", known.Client.Sasl!.Password);
        Assert.Equal("no [hidden]", known.Hide("no top-secret"));
        Assert.StartsWith("${f:", unknown.Client.Sasl!.Password);
        Assert.DoesNotContain("top-secret", ErrorOf("security.protocol=${f:FILE:key}", FileProvider));
    }

    [Fact]
    public void Provider_OfTheLogin_IsAppliedByTheToolAndRejectedByANode()
    {
        const string Login = FileProvider + Plain + "sasl.password=${f:FILE:key}";

        Assert.Contains("Remove config.providers", ErrorOf(Login));
        Assert.Equal(
            Parse(Plain + "sasl.password=top-secret"), SourceLogin.Read(Parse(Login), Assert.Fail).Properties);
    }

    [Theory]
    [InlineData("security.protocol=SSL\nssl.truststore.location=FILE")]
    [InlineData("security.protocol=SSL\nssl.keystore.location=FILE")]
    [InlineData("security.protocol=SSL\nssl.ca.location=FILE")]
    [InlineData("security.protocol=SSL\nssl.key.location=FILE")]
    [InlineData(Endpoint + "sasl.oauthbearer.assertion.file=FILE")]
    [InlineData(Endpoint + "sasl.jaas.config=M required ssl.truststore.location='FILE';")]
    public void File_ThatWasNotSent_IsNotReadFromTheNode(string login)
    {
        string error = ErrorOf(login);

        Assert.Contains("was not sent", error);
        Assert.DoesNotContain("held-in-memory", error);
        Assert.Equal([_file], SourceLogin.Read(Parse(login), Assert.Fail).Files.Keys);
    }

    [Fact]
    public async Task TokenFile_ReadByTheTool_ServesAfterItsDeletion()
    {
        string url = $"{OAuth}sasl.oauthbearer.token.endpoint.url={new Uri(_file).AbsoluteUri}";
        byte[] stored = MirrorJson.Encode(SourceLogin.Read(Parse(url), Assert.Fail));
        File.Delete(_file);

        using SourceOptions options =
            new("a:1", MirrorJson.Decode(stored, MirrorJson.Default.SourceLogin), null, ProcessSources.Instance);

        Assert.Equal("key=top-secret", (await options.Client.Sasl!.TokenProvider!(default)).Value);
    }

    [Fact]
    public void Command_DamagedAnywhere_IsReadOrRejectedWithoutItsText()
    {
        byte[] json = MirrorJson.Encode(new MirrorCommand(MirrorAction.Create, "m")
        {
            Login = new SourceLogin(Parse(Plain + "sasl.password=top-secret"), new() { ["f"] = [1] }),
        });
        foreach (byte[] damaged in
            from at in Enumerable.Range(0, json.Length)
            from text in new[] { "", "\"", "}", "null", "-1", "\\" }
            select (byte[])[.. json[..at], .. Encoding.UTF8.GetBytes(text), .. json[(at + 1)..]])
        {
            Exception? error = Record.Exception(() => MirrorJson.Decode(damaged, MirrorJson.Default.MirrorCommand));
            LazyAssert.True(
                error is null or InvalidDataException && error?.Message.Contains("secret") != true, () => $"{error}");
        }
    }

    private Dictionary<string, string> Parse(string text) =>
        PropertyText.Parse(text.Replace(":FILE:", $":{Portable.WithoutDrive(_file)}:").Replace("FILE", _file));

    private SourceOptions Open(string login, string providers = "") =>
        new("a:1", new SourceLogin(Parse(login), []), Parse(providers), ProcessSources.Instance);

    private string ErrorOf(string login, string providers = "") =>
        Assert.Throws<KafkaConfigException>(() => Open(login, providers)).Message;
}
