using KRaftSharp.Protocol.Properties;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class RedactionTests
{
    private const string Planted = "Pl4nted+Value";

    [Theory]
    [InlineData("GET https://bob:@@@keys.example/jwks failed", "GET https://[hidden]@keys.example/jwks failed")]
    [InlineData("GET https://bob:a/b@c@@@keys.example failed", "GET https://[hidden]@keys.example failed")]
    [InlineData("azure://a/b?sv=1&sig=@@ is gone", "azure://a/b?[hidden] is gone")]
    [InlineData("""Module username="a" password="x \" @@";""", """Module username="a" password=[hidden];""")]
    [InlineData("Module user_bob = '@@ x' more", "Module user_bob = [hidden] more")]
    [InlineData("AccountName=a;AccountKey=@@", "AccountName=a;AccountKey=[hidden]")]
    [InlineData("KAFKA_SSL_KEY_PASSWORD=@@ is set", "KAFKA_SSL_KEY_PASSWORD=[hidden] is set")]
    [InlineData("Bearer eyJhbGciOiJub25lIn0.e30.c2ln was sent", "Bearer [hidden] was sent")]
    [InlineData("-----BEGIN RSA PRIVATE KEY-----\n@@\n-----END", "[hidden]-----END")]
    [InlineData("Record 0 of the batch: field @@ is wrong\nnext", "Record 0 of the batch: [hidden]\nnext")]
    [InlineData("""{"a":"Record 7 of the batch: a\n@@","n":1}""", """{"a":"Record 7 of the batch: [hidden]","n":1}""")]
    [InlineData("""{"why":"Record 7 of the batch: @@""", """{"why":"Record 7 of the batch: [hidden]""")]
    [InlineData("configuration @@ is not known: ignored", "configuration [hidden] is not known: ignored")]
    [InlineData("configuration a.b is not known: ignored", "configuration a.b is not known: ignored")]
    [InlineData("1@a:9093 at PLAINTEXT://a:9092", "1@a:9093 at PLAINTEXT://a:9092")]
    public void Lines_WithAnUnknownSecret_HideItAndKeepTheRest(string text, string expected) =>
        Assert.Equal(expected, new Redaction([]).Lines(text.Replace("@@", Planted)));

    [Theory]
    [InlineData("ssl.key.password=@@")]
    [InlineData("listener.name.inner.ssl.keystore.key=-----BEGIN X----- @@ -----END X-----")]
    [InlineData("kraftsharp.admin.tokens=reader:other,admin:@@")]
    [InlineData("sasl.password=@@")]
    [InlineData("basic.auth.user.info=bob:@@")]
    [InlineData("rsm.config.aws.secret.access.key=@@")]
    [InlineData("listener.name.a.plain.sasl.jaas.config=Module required user_bob=\"@@\";")]
    [InlineData("sasl.jaas.config=Module password=\"@@")]
    [InlineData("ssl.keystore.key=-----BEGIN PRIVATE KEY-----\n@@\n-----END PRIVATE KEY-----")]
    public void Secret_OfASetting_IsInNeitherTheSettingsNorALog(string file)
    {
        Dictionary<string, string> settings = PropertyText.Parse(file.Replace("@@", Planted));
        Redaction redaction = new(settings);

        Assert.DoesNotContain(Planted, Redaction.Settings(settings));
        Assert.Equal("it said [hidden].", redaction.Lines($"it said {Planted}."));
        Assert.Equal("""{"a":["[hidden]"]}""", redaction.Lines("""{"a":["Pl4nted\u002BValue"]}"""));
    }

    [Theory]
    [InlineData("bootstrap.servers=kafka1:9092", "kafka1:9092")]
    [InlineData("ssl.key.password=short", "short")]
    [InlineData("delegation.token.max.lifetime.ms=604800000", "604800000")]
    [InlineData("sasl.jaas.config=Module required username=\"billing-service\";", "billing-service")]
    public void Lines_WithAValueThatIsPublicOrShort_KeepIt(string file, string value) =>
        Assert.Equal(value, new Redaction(PropertyText.Parse(file)).Lines(value));

    [Fact]
    public void Lines_BesideAStrayLineOfAJaasEntry_StillHideOtherPasswords() => Assert.Equal(
        "password=[hidden]", new Redaction([new("password", "\"x\";")]).Lines($"password={Planted}"));

    [Fact]
    public void Settings_OfAFile_ShowOnlyTheValuesThatAreKnownToBePublic() => Assert.Equal(
        "kraftsharp.admin.tokens=[hidden]\nkraftsharp.logging.format=json\nlisteners=A://:1\n"
        + "ssl.key.pasword=[hidden]\n",
        Redaction.Settings(PropertyText.Parse("""
            # The old password was hunter2.
            listeners=A://:1
            kraftsharp.logging.format=json
            kraftsharp.admin.tokens=admin:x
            ssl.key.pasword=x
            """)));

    [Fact]
    public void Lines_OfRandomPieces_NeverThrowOrKeepAKnownSecret()
    {
        string[] pieces =
        [
            "{", "}", "\"", "\\", ":", "\"a\":", "\n", " ", "://", "@", "?", "password=", "\\ud800", "\ud800", "[", "1",
            "-----BEGIN PRIVATE KEY-----", "Record 1 of the batch: ", Planted,
        ];
        Redaction redaction = new([new("ssl.key.password", Planted)]);
        Random random = new(1);
        for (int i = 0; i < 5000; i++)
        {
            string text = (i % 2 == 0 ? "{\"a\":\"" : "") + string.Concat(random.GetItems(pieces, i % 12)) + "\"}";

            Assert.DoesNotContain(Planted, redaction.Lines(text) + redaction.Document(text));
        }
    }
}
