using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Stores;

namespace KRaftSharp.Tests.Integration.Registry;

/// <summary>The client against a registry that responds with 429.</summary>
[Trait("Category", "Slow")]
public sealed class RateLimitTests
{
    private int _requests;

    [Fact]
    public async Task Call_RefusedMoreOftenThanAnOutageIsTried_Succeeds()
    {
        using HttpMock mock = new((_, _) => ++_requests <= 6 ? (429, "") : (200, """{"compatibilityLevel":"FULL"}"""));
        using SchemaRegistryClient client = ClientOf(mock);

        Assert.Equal("FULL", await client.GetCompatibilityAsync());
    }

    [Theory]
    [InlineData("3600")]
    [InlineData("Fri, 01 Jan 2100 00:00:00 GMT")]
    public async Task Call_AskedToWaitBeyondItsTimeout_IsNotRepeated(string retryAfter)
    {
        using HttpMock mock = new((_, _) => (429, $"{++_requests}"));
        mock.Headers["Retry-After"] = retryAfter;
        using SchemaRegistryClient client = ClientOf(mock);

        var error = await Assert.ThrowsAsync<SchemaRegistryException>(() => client.GetCompatibilityAsync());

        Assert.Contains("rate limit (HTTP 429), and asks to wait", error.Message);
        Assert.Equal(1, _requests);
    }

    private static SchemaRegistryClient ClientOf(HttpMock mock) =>
        new(new SchemaRegistryOptions { Urls = mock.Url, Timeout = TimeSpan.FromMinutes(10) });
}
