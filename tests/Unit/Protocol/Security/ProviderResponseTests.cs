using System.Buffers.Text;
using System.Text;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Protocol.Security;

/// <summary>The responses of token endpoints (RFC 6749, 5.1 and 5.2), and the retries after them.</summary>
public sealed class ProviderResponseTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1000);

    [Theory]
    [InlineData("'access_token':'opaque','expires_in':300", 300.0)]
    [InlineData("'access_token':'opaque','expires_in':'300'", 300.0)]
    [InlineData("'access_token':'opaque','expires_in':299.5", 299.5)]
    [InlineData("'access_token':'opaque','expires_in':1e30", (double)int.MaxValue)]
    [InlineData("'access_token':'opaque','expires_in':-1", 0.0)]
    [InlineData("'access_token':'a.?.c','expires_in':null", null)]
    [InlineData("'access_token':'<1600>'", 600.0)]
    [InlineData("'access_token':'<1600>','expires_in':0", 600.0)]
    [InlineData("'access_token':'<1600>','expires_in':600000", 600.0)]
    [InlineData("'access_token':'<900>','expires_in':300", 300.0)]
    [InlineData("'access_token':'<900>'", 0.0)]
    [InlineData("'access_token':' ','id_token':'<1600>'", 600.0)]
    [InlineData("'access_token':'<1100>','id_token':'<1600>'", 100.0)]
    public void Token_AnyUsualForm_HasItsLifetime(string members, double? seconds)
    {
        string json = string.Concat(members.Split('<', '>').Select((part, i) => i % 2 == 0 ? part : Jwt(part)));

        Assert.Equal(seconds, IssuedToken.Read(ProviderJson.MembersOf(Json($"{{{json}}}")), Now)!.LifetimeSeconds);
    }

    [Theory]
    [InlineData("{'error':'invalid_client','error_description':'expired\\r\\nID: 7'}", "invalid_client: expired ID: 7")]
    [InlineData("{'error':'invalid_scope'}", "invalid_scope")]
    [InlineData("{'errorCode':'E1','errorSummary':'no such app'}", "E1: no such app")]
    [InlineData("<h1>Blocked</h1>\u001b[2J", "<h1>Blocked</h1> [2J")]
    [InlineData("wrong: hunter2hunter2 eyJhbGciOiJSUzI1NiJ9.e30.c2ln", "wrong: [hidden] [hidden]")]
    public void Error_WithABody_QuotesItWithoutSecrets(string body, string text) =>
        Assert.Equal($"HTTP status 401 ({text})", ProviderError.OfStatus(401, Json(body), ["hunter2hunter2"]).Text);

    [Fact]
    public void Error_LongPage_IsCut() =>
        Assert.InRange(ProviderError.OfStatus(502, new string('x', 100_000), []).Text.Length, 500, 700);

    [Theory]
    [InlineData("{'error':'invalid_client'}", true)]
    [InlineData("{'error':'temporarily_unavailable'}", false)]
    [InlineData("{'refresh_token':'lasting'}", false)]
    [InlineData("<html>lasting", false)]
    [InlineData("", false)]
    public void Success_WithoutAToken_IsFinalOnlyWithARejection(string body, bool isFinal)
    {
        Dictionary<string, string> members = ProviderJson.MembersOf(Json(body));
        ProviderError error = ProviderError.OfMissingToken(members, []);

        Assert.Null(IssuedToken.Read(members, Now));
        Assert.Equal((isFinal, false), (error.IsFinal, error.Text.Contains("lasting")));
    }

    [Fact]
    public void Response_Fuzzed_NeverThrows()
    {
        string valid = Json($"{{'access_token':'{Jwt("1600")}','expires_in':3e2,'error':'\\ud83d\\ude00'}}");
        foreach (string body in Mutants.Of(valid, 2000))
        {
            Assert.InRange(IssuedToken.Read(ProviderJson.MembersOf(body), Now)?.LifetimeSeconds ?? 0, 0, int.MaxValue);
            Assert.DoesNotContain(ProviderError.OfStatus(400, body, []).Text, char.IsControl);
        }
    }

    [Fact]
    public async Task Backoff_KafkasDefaults_DoublesUntilTheTotalTime()
    {
        ManualTime time = new(0);
        ProviderBackoff backoff = new(100, 10_000, time);
        foreach (long attemptMs in (long[])[100, 300, 700, 1500, 3100, 6300, 10_000])
        {
            Task<bool> wait = backoff.WaitAsync();
            time.Advance(attemptMs - 1 - time.NowMs);
            Assert.False(wait.IsCompleted);
            time.Advance(1);
            Assert.True(await wait.WaitAsync(Wait.Timeout));
        }

        Assert.False(await backoff.WaitAsync());
    }

    private static string Json(string text) => text.Replace('\'', '"');

    private static string Jwt(string expiry) =>
        $"e30.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{{\"exp\":{expiry}}}"))}.c2ln";
}
