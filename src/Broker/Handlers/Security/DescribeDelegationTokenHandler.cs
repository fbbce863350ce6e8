using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Security;

/// <summary>DescribeDelegationToken v1-3. New in v3: requesters (KIP-373).</summary>
/// <param name="secretKey">Null or empty if tokens are disabled.</param>
internal sealed class DescribeDelegationTokenHandler(Func<MetadataImage> image, string? secretKey) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        if (string.IsNullOrEmpty(secretKey))
        {
            return new(ErrorResponses.Create(request, ErrorCode.DelegationTokenAuthDisabled));
        }

        HashSet<string>? owners = ((DescribeDelegationTokenRequest)request).Owners
            ?.Select(static owner => $"{owner.PrincipalType}:{owner.PrincipalName}").ToHashSet();
        return new(new DescribeDelegationTokenResponse
        {
            Tokens = [.. image().DelegationTokens.Tokens.Values
                .Where(token => owners?.Overlaps([token.Owner, token.Requester, .. token.Renewers]) ?? true)
                .Select(token => Describe(token, secretKey, context.Version))],
        });
    }

    private static DescribeDelegationTokenResponse.DescribedDelegationToken Describe(
        DelegationToken token, string secretKey, short version)
    {
        DescribeDelegationTokenResponse.DescribedDelegationToken described = new()
        {
            TokenId = token.TokenId,
            Hmac = token.Hmac(secretKey),
            IssueTimestamp = token.IssueTimestampMs,
            ExpiryTimestamp = token.ExpirationTimestampMs,
            MaxTimestamp = token.MaxTimestampMs,
            Renewers = [.. token.Renewers.Select(TokenResponses.Split).Select(static renewer =>
                new DescribeDelegationTokenResponse.DescribedDelegationTokenRenewer
                { PrincipalType = renewer.Type, PrincipalName = renewer.Name })],
        };
        (described.PrincipalType, described.PrincipalName) = TokenResponses.Split(token.Owner);
        if (version >= TokenResponses.FirstVersionWithRequester)
        {
            (described.TokenRequesterPrincipalType, described.TokenRequesterPrincipalName) =
                TokenResponses.Split(token.Requester);
        }

        return described;
    }
}
