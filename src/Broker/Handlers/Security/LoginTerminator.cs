using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Security;

/// <summary>Ends a user's logins for the DescribeUserScramCredentials requests that ask for it.</summary>
internal sealed class LoginTerminator
{
    /// <summary>Ends the logins for a caller's principal, and describes them. A server sets it; a simulated node has
    /// none.</summary>
    public Func<UserLoginsData, string, Task<UserLoginsData>>? End { get; set; }

    public IRequestHandler Before(IRequestHandler describeCredentials) => new Handler(this, describeCredentials);

    private sealed class Handler(LoginTerminator terminator, IRequestHandler describeCredentials) : IRequestHandler
    {
        public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
            UserRemovalRequests.LoginsOf(request) is { } logins && terminator.End is { } end
                ? new DescribeUserScramCredentialsResponse
                {
                    UnknownTags = TaggedMessages.ToFields(await end(logins, context.Principal)),
                }
                : await describeCredentials.HandleAsync(context, request);
    }
}
