using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum;
using KRaftSharp.Tests.Unit.Broker.Config;
using KRaftSharp.Tests.Unit.Protocol.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Security.Authentication;

public sealed class JwtValidatorTests : IDisposable
{
    private const string Valid =
        "{'alg':'ES256','kid':'k'}.{'sub':'ann','iss':'idp','aud':['x','kafka'],'iat':900,'exp':2000}";

    private readonly string _file = Path.GetTempFileName();
    private readonly ECDsa _key;
    private readonly ManualTime _time = new(1_000_000);
    private readonly ConditionBoard _board;
    private readonly JwksCache _keys;
    private readonly JwtValidator _validator;

    public JwtValidatorTests()
    {
        Require.Keys();
        _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Publish();
        ListenerConfig config = new(
            TestConfigs.Parse($"sasl.oauthbearer.jwks.endpoint.url=file:{_file}"
                + "~sasl.oauthbearer.expected.audience=kafka~sasl.oauthbearer.expected.issuer=idp"), "PLAINTEXT");
        JaasEntry entry = JaasConfig.Parse("");
        _board = ConditionLog.NewBoard(_time, NullLogger.Instance);
        _keys = new(config, entry, _time, _board);
        _validator = new(config, entry, _keys, _time);
    }

    public void Dispose()
    {
        _keys.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task Start_WithoutKeys_ClosesLoginsAndKeepsTryingByItself()
    {
        File.Delete(_file);
        Assert.Throws<NodeConfigException>(_keys.RequireFile);
        _keys.Start();
        Assert.Equal("token-keys-stale", Assert.Single(_board.Read()).Code);
        await Assert.ThrowsAsync<InvalidDataException>(() => PrincipalAsync(Sign(Valid)));

        _time.Advance(700_000); // longer than a finding lasts without a new failure
        Assert.Contains("has no keys yet", Assert.Single(_board.Read()).Cause);
        Publish();
        _time.Advance(1000);
        Assert.Empty(_board.Read());
        Assert.Equal("User:ann", await PrincipalAsync(Sign(Valid)));
    }

    [Theory]
    [InlineData(",'kid':'k'", "", true)]
    [InlineData("['x','kafka']", "'kafka'", true)]
    [InlineData("2000", "971", true)]
    [InlineData("2000", "970", false)]
    [InlineData("900", "2001", false)]
    [InlineData("900", "900,'nbf':1031", false)]
    [InlineData("'k'", "'other'", false)]
    [InlineData("'k'", "'k','crit':['x']", false)]
    [InlineData("ES256", "none", false)]
    [InlineData("ES256", "HS256", false)]
    [InlineData("kafka", "kafka/", false)]
    [InlineData("idp", "IDP", false)]
    [InlineData("exp", "x", false)]
    [InlineData("iat", "x", false)]
    [InlineData("ann", " ", false)]
    public async Task Validate_OnePartChanged_FollowsKafkasRules(string from, string to, bool isAccepted) =>
        Assert.Equal(isAccepted ? "User:ann" : null, await PrincipalAsync(Sign(Valid.Replace(from, to))));

    [Fact]
    public async Task Validate_RotatedKey_ReplacesTheOldOne_AndSurvivesABrokenFile()
    {
        string old = Sign(Valid);
        Assert.NotNull(await PrincipalAsync(old));
        _key.GenerateKey(ECCurve.NamedCurves.nistP256);
        Assert.Null(await PrincipalAsync(Sign(Valid)));
        Publish();
        _time.Advance(1000);
        Assert.Null(await PrincipalAsync(old));
        File.WriteAllText(_file, "{'broken");
        _time.Advance(1000);
        Assert.NotNull(await PrincipalAsync(Sign(Valid)));
    }

    [Theory]
    [InlineData("{'status':'maintenance'}")]
    [InlineData("{'keys':[]}")]
    [InlineData("{'keys':null}")]
    [InlineData("{'keys':[{'kty':'EC','kid':'k'}]}")]
    [InlineData("[]")]
    [InlineData("<html>")]
    public async Task Validate_RefreshWithoutUsableKey_KeepsTheKeys(string content)
    {
        Assert.NotNull(await PrincipalAsync(Sign(Valid)));
        File.WriteAllBytes(_file, Json(content));
        _time.Advance(1000);
        Assert.NotNull(await PrincipalAsync(Sign(Valid)));
    }

    [Fact]
    public async Task Validate_Fuzzed_AcceptsOnlyTheSignedContent()
    {
        string token = Sign(Valid);
        string content = token[..(token.LastIndexOf('.') + 1)];
        Assert.Null(await PrincipalAsync(content));
        foreach (string message in Mutants.Of($"n,,\u0001auth=Bearer {token}\u0001a=b\u0001\u0001", 1000))
        {
            SaslResult? result = await SaslServerTests.RunAsync(new OAuthBearerServer(_validator), message);
            Assert.True(result?.Principal is null || message.Contains(content), message);
        }

        foreach (string json in Mutants.Of(Valid, 1000))
        {
            Assert.True(await PrincipalAsync(Sign(json)) is null || json.Contains("'iss':'idp'"), json);
        }
    }

    private async Task<string?> PrincipalAsync(string token) => (await _validator.ValidateAsync(token)).Principal;

    private static byte[] Json(string text) => Encoding.UTF8.GetBytes(text.Replace('\'', '"'));

    private string Sign(string parts)
    {
        string content = string.Join('.', parts.Split('.').Select(part => Base64Url.EncodeToString(Json(part))));
        return $"{content}.{Base64Url.EncodeToString(_key.SignData(Json(content), HashAlgorithmName.SHA256))}";
    }

    private void Publish()
    {
        ECPoint point = _key.ExportParameters(false).Q;
        File.WriteAllBytes(_file, Json("{'keys':[{'kty':'EC','crv':'P-256','kid':'k',"
            + $"'x':'{Base64Url.EncodeToString(point.X)}','y':'{Base64Url.EncodeToString(point.Y)}'}}]}}"));
    }
}
