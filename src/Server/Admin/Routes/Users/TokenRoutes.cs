using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Users;

/// <summary>Routes for delegation tokens (KIP-48).</summary>
internal sealed class TokenRoutes(AdminServices services)
{
    private const string One = "/v1/tokens/{token_id}";
    private const string UserType = "User";

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/tokens", Right.PerItem, "The delegation tokens that the user may see, without secrets.",
            async call => AdminResponse.Ok(await ListAsync(call), SecurityJson.Default.ListTokenData))
        { Response = SecurityJson.Default.ListTokenData },
        new("POST", "/v1/tokens", Right.PerItem, "Creates a delegation token and returns its secret.", CreateAsync)
        {
            Body = SecurityJson.Default.TokenBody, Response = SecurityJson.Default.TokenData, Success = 201,
            IsBodyOptional = true, Query = [AdminQuery.DryRun],
        },
        new("POST", One + ":renew", Right.PerItem, "Extends the expiry time of a token.", RenewAsync)
        {
            Response = SecurityJson.Default.TokenData,
            Query = [AdminQuery.DryRun, new("period_ms", "integer", "The time until expiry (default: the broker's).")],
        },
        new("DELETE", One, Right.PerItem, "Expires a token immediately.", ExpireAsync)
        { Success = 204, Query = [AdminQuery.DryRun] },
    ];

    private string Secret => services.Node.Config.GetString("delegation.token.secret.key") ?? "";

    // Without a user the request would run as the node, and its token would be that of a super user.
    private string PrincipalOf(AdminCall call) => call.Caller.User switch
    {
        _ when Secret.Length == 0 => throw AdminHttpException.Of(
            ErrorCode.DelegationTokenAuthDisabled, "Delegation tokens are disabled: set delegation.token.secret.key"),
        { Principal: not AdminCaller.Anonymous } user => user.Principal,
        _ => throw AdminHttpException.Of(
            ErrorCode.DelegationTokenRequestNotAllowed,
            "Delegation tokens need authentication as a user of the cluster"),
    };

    private Task<List<TokenData>> ListAsync(AdminCall call)
    {
        PrincipalOf(call);
        DescribeDelegationTokenRequest request = new() { Owners = null };
        return services.Kafka.CallAnyAsync(request, (DescribeDelegationTokenResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode);
            return response.Tokens.ConvertAll(token => new TokenData(
                token.TokenId, $"{token.PrincipalType}:{token.PrincipalName}",
                $"{token.TokenRequesterPrincipalType}:{token.TokenRequesterPrincipalName}",
                token.Renewers.ConvertAll(renewer => $"{renewer.PrincipalType}:{renewer.PrincipalName}"),
                token.IssueTimestamp, token.ExpiryTimestamp, token.MaxTimestamp, null));
        });
    }

    private async ValueTask<AdminResponse> CreateAsync(AdminCall call)
    {
        TokenBody body = await call.ReadBytesAsync() is { Length: > 0 } json
            ? await call.ParseAsync(json, SecurityJson.Default.TokenBody, call.Budget.Memory)
            : new TokenBody();
        string principal = PrincipalOf(call);
        string owner = body.Owner ?? principal;
        CreateDelegationTokenRequest request = new()
        {
            OwnerPrincipalType = UserType,
            OwnerPrincipalName = NameOf(owner),
            MaxLifetimeMs = body.MaxLifetimeMs ?? -1,
        };
        foreach (string renewer in body.Renewers ?? [])
        {
            request.Renewers.Add(new() { PrincipalType = UserType, PrincipalName = NameOf(renewer) });
        }

        if (owner != principal)
        {
            call.Caller.Require(AclOperation.CreateTokens, AclResourceType.User, owner);
        }

        TokenData token = await services.Kafka.CallAnyAsync(request, (CreateDelegationTokenResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode);
            return new TokenData(
                response.TokenId, owner, principal, body.Renewers ?? [], response.IssueTimestampMs,
                response.ExpiryTimestampMs, response.MaxTimestampMs, Convert.ToBase64String(response.Hmac.Span));
        }, call.IsDryRun);
        if (call.IsDryRun)
        {
            return AdminResponse.NoContent;
        }

        await services.WaitForAsync(image => image.DelegationTokens.Tokens.ContainsKey(token.TokenId) ? image : null);
        return AdminResponse.Of(201, token, SecurityJson.Default.TokenData);
    }

    private async ValueTask<AdminResponse> RenewAsync(AdminCall call)
    {
        TokenData token = await FindRenewableAsync(call);
        RenewDelegationTokenRequest request = new()
        {
            Hmac = ScramAlgorithm.TokenHmac(Secret, token.TokenId),
            RenewPeriodMs = call.QueryLong("period_ms", -1, min: 1),
        };
        (ErrorCode error, long expiry) = await services.Kafka.CallAnyAsync(
            request, (RenewDelegationTokenResponse response) => (response.ErrorCode, response.ExpiryTimestampMs),
            call.IsDryRun);
        AdminHttpException.ThrowIf(error);
        return AdminResponse.Ok(token with { ExpiryMs = expiry }, SecurityJson.Default.TokenData);
    }

    private async ValueTask<AdminResponse> ExpireAsync(AdminCall call)
    {
        string id = (await FindRenewableAsync(call)).TokenId;
        ExpireDelegationTokenRequest request = new()
        {
            Hmac = ScramAlgorithm.TokenHmac(Secret, id),
            ExpiryTimePeriodMs = -1,
        };
        AdminHttpException.ThrowIf(await services.Kafka.CallAnyAsync(
            request, (ExpireDelegationTokenResponse response) => response.ErrorCode, call.IsDryRun));
        if (!call.IsDryRun)
        {
            await services.WaitForAsync(image => image.DelegationTokens.Tokens.ContainsKey(id) ? null : image);
        }

        return AdminResponse.NoContent;
    }

    private async Task<TokenData> FindRenewableAsync(AdminCall call)
    {
        TokenData token = (await ListAsync(call)).Find(one => one.TokenId == call.Route("token_id"))
            ?? throw AdminHttpException.Of(ErrorCode.DelegationTokenNotFound, null);
        return token.Renewers.Append(token.Owner).Contains(PrincipalOf(call))
            ? token
            : throw AdminHttpException.Of(ErrorCode.DelegationTokenOwnerMismatch, null);
    }

    private static string NameOf(string? principal) => principal?.Split(':', 2) is [UserType, [_, ..] name]
        ? name
        : throw AdminHttpException.BadRequest($"A principal must have the form User:name, not {principal}");
}
