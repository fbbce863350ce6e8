using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class ErrorJudgeTests
{
    [Theory]
    [InlineData(HttpService.Plain, "408 429 500 503")]
    [InlineData(HttpService.Store, "404 408 429 500 503")]
    [InlineData(HttpService.CloudTokens, "404 408 410 429 500 503")]
    [InlineData(HttpService.OAuth, "301 408 429 500 503")]
    public void CanPass_Status_DependsOnTheServiceAndNotOnItsWrapping(HttpService service, string passing)
    {
        int[] statuses = [301, 400, 401, 403, 404, 408, 410, 429, 500, 501, 503];

        Assert.Equal(passing, string.Join(' ', statuses.Where(status => ErrorJudge.CanPass(status, service))));
        Assert.Equal(passing, string.Join(' ', statuses.Where(status => ErrorJudge.CanPass(Wrap(status), service))));

        static InvalidOperationException Wrap(int status) =>
            new("", new HttpRequestException("", null, (HttpStatusCode)status));
    }

    [Fact]
    public void CanPass_CallWithoutAResponse_IsTrueOnlyForTheNetwork()
    {
        Assert.True(CanPass(new InvalidOperationException("", new SocketException())));
        Assert.False(CanPass(new HttpRequestException("", new AuthenticationException())));
        Assert.False(CanPass(new FileNotFoundException()));

        static bool CanPass(Exception error) => ErrorJudge.CanPass(error, HttpService.CloudTokens);
    }
}
