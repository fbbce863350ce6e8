using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Tests.Unit.Protocol.Security;
using Microsoft.IdentityModel.JsonWebTokens;

namespace KRaftSharp.Tests.Unit.Broker.Security.Authentication;

/// <summary>Key sets of identity providers. OpenSSL made the EdDSA keys and signatures.</summary>
public sealed class SigningKeysTests
{
    private const string Content = "eyJhbGciOiJFZERTQSJ9.eyJzdWIiOiJhbm4ifQ";
    private const string Key25519 = "hmGD7uvXbjGO3QCnvk8J5UNmyJMWl28y8DZnBXovkPs";
    private const string Key448 = "CHJLmx8TaeY37ecKNafcZRdSNmKMr4_MvnpbZaD8n7akM1viL2EPktPoJRFjgu2335bmu7T4ouWA";
    private const string Edwards = $"{{'kty':'OKP','crv':'Ed25519','x':'{Key25519}'}}";

    private const string Signature25519 =
        "UXFZFhAB4Q2KAvYz7pnjwICxs9XGVtOF36DMM5e2WVoFKYa722fb-V4ZwZwYrtD1YgTclX4odVW81dNiImj4CA";

    private const string Signature448 =
        "gYx4lEdfISuZWDIKHt-yG32Aj5sVRUO_CUhLDM8QfFbY8fwUvJ34mdBZrKijGFCxdDtu_ekmo36ARGwtJ7FcJQ2xQ_iEzElOjP73"
        + "puYiqfJbocERQEBcc9LEAoies_2MJ4sZ-GqABVKj_GDBmX-AoRYA";

    // The group's order was added to the second half, which satisfies the same equation.
    private const string Unreduced25519 =
        "UXFZFhAB4Q2KAvYz7pnjwICxs9XGVtOF36DMM5e2WVry_HsY9srtUTW2uD_3p68KYwTclX4odVW81dNiImj4GA";

    [Theory]
    [InlineData("Ed25519", Key25519, Signature25519)]
    [InlineData("Ed448", Key448, Signature448)]
    public async Task Verify_EdDsa_AcceptsOnlyTheSignedContent(string curve, string key, string signature)
    {
        SigningKeys? keys = SetOf($"{{'kty':'OKP','crv':'{curve}','x':'{key}'}}");

        Assert.True(await keys!.VerifyAsync(new JsonWebToken($"{Content}.{signature}")));
        string other = $"{Content.Split('.')[0]}.{Encode("{'sub':'bob'}")}";
        Assert.False(await keys.VerifyAsync(new JsonWebToken($"{other}.{signature}")));
        Assert.False(await keys.VerifyAsync(new JsonWebToken($"{Content}.")));
        foreach (byte[] changed in Mutants.Of(Base64Url.DecodeFromChars(signature), 40))
        {
            Assert.False(await keys.VerifyAsync(new JsonWebToken($"{Content}.{Base64Url.EncodeToString(changed)}")));
        }
    }

    [Fact]
    public async Task Verify_EdDsaSignatureThatIsNotReduced_IsRejected() =>
        Assert.False(await SetOf(Edwards)!.VerifyAsync(new JsonWebToken($"{Content}.{Unreduced25519}")));

    [Theory]
    [InlineData("null")]
    [InlineData("7")]
    [InlineData("{}")]
    [InlineData("{'kty':'oct','k':'AAAA'}")]
    [InlineData("{'kty':'RSA','kid':'k'}")]
    [InlineData("{'kty':'RSA','kid':7,'x5c':{}}")]
    [InlineData("{'kty':'EC','crv':'P-256','x':'AA','y':'AA'}")]
    [InlineData("{'kty':'OKP','crv':'Ed25519','x':'?'}")]
    [InlineData("{'kty':'OKP','crv':'Ed25519','x':'AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA'}")]
    [InlineData($"{{'kty':'OKP','crv':'X25519','x':'{Key25519}'}}")]
    [InlineData($"{{'kty':'OKP','crv':'Ed25519','use':'enc','x':'{Key25519}'}}")]
    public async Task Parse_UnusableKey_IsSkipped(string key)
    {
        Assert.Null(SetOf(key));
        Assert.True(await SetOf($"{key},{Edwards}")!.VerifyAsync(new JsonWebToken($"{Content}.{Signature25519}")));
    }

    [Theory]
    [InlineData("", 1, true)]
    [InlineData(",'alg':'RS256'", 1, true)]
    [InlineData(",'alg':'RS256'", 2, false)]
    [InlineData(",'alg':'PS256'", 2, true)]
    [Trait("Category", "Slow")]
    public async Task Verify_AlgorithmOfAKey_ChoosesOnlyAmongSeveral(string member, int count, bool isAccepted)
    {
        Require.Keys();
        using var rsa = RSA.Create(2048);
        string key = $"{{'kty':'RSA','e':'AQAB','n':'{Base64Url.EncodeToString(rsa.ExportParameters(false).Modulus)}'";
        string content = $"{Encode("{'alg':'PS256'}")}.{Encode("{}")}";
        byte[] signature =
            rsa.SignData(Encoding.UTF8.GetBytes(content), HashAlgorithmName.SHA256, RSASignaturePadding.Pss);

        Assert.Equal(isAccepted, await SetOf(string.Join(',', Enumerable.Repeat($"{key}{member}}}", count)))!
            .VerifyAsync(new JsonWebToken($"{content}.{Base64Url.EncodeToString(signature)}")));
    }

    [Fact]
    public void Parse_Fuzzed_NeverThrows()
    {
        const string Others = "{'kty':'RSA','e':'AQAB','n':'AQAB','x5c':['AA']},"
            + "{'kty':'EC','crv':'P-256','x':'AA','y':'AA','key_ops':['verify']}";
        foreach (string json in Mutants.Of($"{{'keys':[{Others},{Edwards}]}}".Replace('\'', '"'), 300))
        {
            Assert.Null(Record.Exception(() => SigningKeys.Parse(json)));
        }
    }

    private static SigningKeys? SetOf(string keys) => SigningKeys.Parse($"{{'keys':[{keys}]}}".Replace('\'', '"'));

    private static string Encode(string json) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.Replace('\'', '"')));
}
