using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Tests.Integration.Security;

public sealed class OAuthListenerTests
{
    [Fact]
    public async Task IdentityProvider_OverHttp_AdmitsNodesAndRejectsUnsignedTokens()
    {
        using MockProvider provider = new();
        provider.KeyResponses.Enqueue((503, ""));
        provider.TokenResponses.Enqueue((503, ""));
        await using SecureNode node = await SecureNode.StartAsync($"""
            sasl.mechanism.controller.protocol=OAUTHBEARER
            sasl.oauthbearer.jwks.endpoint.url={provider.Url}keys
            sasl.oauthbearer.token.endpoint.url={provider.Url}token
            sasl.oauthbearer.expected.audience=kafka
            sasl.oauthbearer.expected.issuer=idp
            listener.name.controller.sasl.oauthbearer.header.urlencode=true
            listener.name.controller.sasl.enabled.mechanisms=OAUTHBEARER
            listener.name.controller.oauthbearer.sasl.jaas.config=\
              {SecureNode.Modules}oauthbearer.OAuthBearerLoginModule required clientId=admin clientSecret="a+b";
            """);
        string unsigned = OAuthTokenSource.Unsecured(
            JaasConfig.Parse("M required unsecuredLoginStringClaim_sub=admin unsecuredLoginStringClaim_iss=idp "
                + "unsecuredLoginStringClaim_aud=kafka;").Options, DateTimeOffset.UtcNow);
        using RawConnection connection = await node.ConnectAsync("CONTROLLER");
        SaslException error = await Assert.ThrowsAsync<SaslException>(
            () => SecureNode.LogInAsync(connection, new OAuthBearerClient(_ => new((unsigned, null)))));
        Assert.Equal("{\"status\":\"invalid_token\"}", error.Message);
        Assert.Contains(provider.Requests, request => request.Login == "admin:a%2Bb");
        Assert.All(provider.Requests, request => Assert.StartsWith("KRaftSharp/", request.Agent));
        Assert.DoesNotContain(node.Lines, line => line.Contains("urlencode"));
    }
}
