using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Tests.Unit.Protocol.Security;

namespace KRaftSharp.Tests.Unit.Broker.Security.Authentication;

public sealed class SaslServerTests
{
    // RFC 7677, section 3.
    private const string User = "SCRAM-SHA-256=[name=user,password=\"pencil\",salt=W22ZaJ0SNY7soEsUEjb6gQ==]";
    private const string Nonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private const string First = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    private const string Proof = "dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    private const string Final = $"c=biws,r=rOprNGfwEbeRWgbNEkqO{Nonce},p=";

    // A token of Apache Kafka for the secret "topsecret".
    private const string TokenId = "dR9mB21gRf2hTAyOEBhRug";
    private const string Hmac =
        "UltM0O3y+wb2M+M92aA1CMy5JgW1Ewubd4RdE6uJBsGpHxSgiB4kswySWhVH5u5zn2F/i8Izmk+nEId0LDJneg==";

    private readonly ManualTime _time = new(1000);
    private readonly ScramUsers _users;

    public SaslServerTests()
    {
        Require.Scram();
        var user = (UserScramCredentialRecord)ScramArgument.Parse(User).Record;
        ScramCredential credential = new(user.Salt.ToArray(), user.StoredKey.ToArray(), user.ServerKey.ToArray(), 4096);
        DelegationToken token = new(TokenId, "User:owner", "User:other", [], 0, 9000, 2000);
        MetadataImage image = MetadataImage.Empty with
        {
            Scram = new() { Credentials = ScramImage.Empty.Credentials.Add((1, "user"), credential) },
            DelegationTokens = new() { Tokens = DelegationTokensImage.Empty.Tokens.Add(TokenId, token) },
        };
        _users = new ScramUsers(ScramAlgorithm.Sha256, () => image, "topsecret");
    }

    [Fact]
    public async Task Scram_ExchangeOfTheRfc_LogsIn()
    {
        SaslResult? result = await RunAsync(new ScramServer(_users, Nonce), First, Final + Proof);
        Assert.Equal("User:user", result!.Principal);
        Assert.Equal("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", Encoding.UTF8.GetString(result.Token));
    }

    [Fact]
    public async Task Scram_ValidProofOverALongerNonce_IsRejected()
    {
        ScramServer server = new(_users, Nonce);
        string challenge = Encoding.UTF8.GetString((await RunAsync(server, First))!.Token);
        string final = Final[..^3].Replace("r=", "r=again");
        byte[] salted =
            _users.Algorithm.SaltPassword("pencil", _users.Find("user", false)!.Value.Credential.Salt, 4096);
        byte[] proof = _users.Algorithm.Prove(salted, $"{First[3..]},{challenge},{final}");
        Assert.Null(await RunAsync(server, $"{final},p={Convert.ToBase64String(proof)}"));
    }

    // Apache Kafka 4.4.0 gave these results.
    [Theory]
    [InlineData("n,,m=x,n=user,r=1,a=b,TOKENAUTH=true", true)]
    [InlineData("n,a=user,n=user,r=1,tokenauth=true,tokenauth=false", true)]
    [InlineData("n,,n=user,r=1,tokenauth=TRUE", false)]
    [InlineData("n,,n=user,r=1,a=", false)]
    [InlineData("n,,n=user,r=1,a1=b", false)]
    [InlineData("n,,n=user,r=1,a=\u00fc", false)]
    [InlineData("y,,n=user,r=1", false)]
    public async Task Scram_FirstMessage_FollowsKafkasGrammar(string message, bool isAccepted) =>
        Assert.Equal(isAccepted, await RunAsync(new ScramServer(_users, Nonce), message) is not null);

    [Theory]
    [InlineData("zo\u00eb")]
    [InlineData("CN=\u674e, O=2C=3D \U0001F600")]
    public async Task Scram_NameWithAnyCharacters_LogsIn(string name)
    {
        var user = (UserScramCredentialRecord)ScramArgument.Parse(User.Replace("user", $"\"{name}\"")).Record;
        ScramCredential credential = _users.Find("user", false)!.Value.Credential;
        MetadataImage image = MetadataImage.Empty with
        {
            Scram = new() { Credentials = ScramImage.Empty.Credentials.Add((1, user.Name), credential) },
        };
        ScramServer server = new(new ScramUsers(ScramAlgorithm.Sha256, () => image, ""), Nonce);
        ScramClient client = new(ScramAlgorithm.Sha256, name, "pencil");
        byte[] final = client.Continue((await server.EvaluateAsync(await client.BeginAsync(default))).Token)!;
        Assert.Equal($"User:{name}", (await server.EvaluateAsync(final)).Principal);
    }

    [Fact]
    public void AddScram_NameTooLongForALogin_IsRefused() =>
        Assert.Throws<NodeConfigException>(() => ScramArgument.Parse(User.Replace("user", new string('=', 3000))));

    [Fact]
    public async Task Scram_DelegationToken_LogsInItsOwnerUntilItExpires()
    {
        ScramServer server = new(_users, Nonce);
        ScramClient client = new(ScramAlgorithm.Sha256, TokenId, Hmac, isToken: true);
        byte[] final = client.Continue((await server.EvaluateAsync(await client.BeginAsync(default))).Token)!;
        SaslResult? result = await RunAsync(server, Encoding.UTF8.GetString(final));
        Assert.Equal("User:owner", result?.Principal);
        Assert.True(result is { IsToken: true, ExpiresAtMs: 2000 });
    }

    [Fact]
    public async Task Messages_Fuzzed_NeverLogIn()
    {
        foreach (string text in Mutants.Of($"{First}|{Final}", 3000))
        {
            Assert.Null((await RunAsync(new ScramServer(_users, Nonce), (text + Proof).Split('|', 2)))?.Principal);
        }

        PlainServer plain = new(JaasConfig.Parse("M required user_alice=secret username=a password=s;"));
        foreach (string text in Mutants.Of("\0alice\0secret", 1000).Except(["alice\0alice\0secret"]))
        {
            Assert.Null((await RunAsync(plain, text))?.Principal);
        }
    }

    [Fact]
    public void AddScram_Fuzzed_FailsCleanly() => Assert.All(
        Mutants.Of("SCRAM-SHA-512=[name=\"a,b\",iterations=8192,salt=AAAA,saltedpassword=AAAA]", 1000),
        text => Mutants.ThrowsOnly<NodeConfigException>(() => ScramArgument.Parse(text)));

    internal static async Task<SaslResult?> RunAsync(ISaslServer server, params string[] messages)
    {
        try
        {
            SaslResult result = await server.EvaluateAsync(Encoding.UTF8.GetBytes(messages[0]));
            return messages.Length == 1 ? result : await RunAsync(server, messages[1..]);
        }
        catch (Exception error) when (error is SaslException or InvalidDataException)
        {
            return null;
        }
    }
}
