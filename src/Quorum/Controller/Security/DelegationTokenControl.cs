using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Security;

/// <summary>Creates, renews and expires delegation tokens (KIP-48, KIP-373).</summary>
/// <remarks>A token lets a client log in as the token's owner without the owner's credentials. Its password is an HMAC
/// of the token's id, which each node computes with the shared secret key. So no metadata record contains an HMAC.
/// </remarks>
internal sealed class DelegationTokenControl(ControllerState state, UserRemovalControl removals)
{
    private readonly DelegationTokenOptions _options = state.Options.Tokens;
    private readonly ConditionalWeakTable<DelegationToken, byte[]> _hmacs = [];

    private IEnumerable<DelegationToken> Tokens => state.Image.DelegationTokens.Tokens.Values;

    private ErrorCode Availability => _options.SecretKey.Length switch
    {
        0 => ErrorCode.DelegationTokenAuthDisabled,
        _ => state.MetadataVersion.IsDelegationTokenSupported ? ErrorCode.None : ErrorCode.UnsupportedVersion,
    };

    public ControllerDecision Create(CreateDelegationTokenRequest request, string requester, short version)
    {
        ErrorCode error = request.Renewers.Exists(static renewer => renewer.PrincipalType != "User")
            ? ErrorCode.InvalidPrincipalType
            : Availability;
        if (error == ErrorCode.None
            && (removals.IsBarred(requester) || removals.IsBarred(TokenResponses.OwnerOf(request, requester))))
        {
            error = ErrorCode.DelegationTokenAuthorizationFailed;
        }

        long nowMs = state.WallClockMs();
        long maxMs = After(nowMs, Limited(request.MaxLifetimeMs, _options.MaxLifetimeMs), long.MaxValue);
        DelegationToken token = new(
            TokenId: "", TokenResponses.OwnerOf(request, requester), requester,
            [.. request.Renewers.Select(static renewer => $"{renewer.PrincipalType}:{renewer.PrincipalName}")],
            nowMs, maxMs, After(nowMs, _options.ExpiryTimeMs, maxMs));
        long expiryMs = state.ExpiryClockMs();
        if (error == ErrorCode.None && !TokenLimits.HasRoom(token, Tokens.Where(other => !other.IsExpired(expiryMs))))
        {
            error = ErrorCode.PolicyViolation;
        }

        CreateDelegationTokenResponse response = TokenResponses.Create(request, requester, error, version);
        if (error != ErrorCode.None)
        {
            return ControllerDecision.ResponseOnly(response);
        }

        do
        {
            token = token with { TokenId = state.Prng.NextUuid().ToString() };
        }
        while (state.Image.DelegationTokens.Tokens.ContainsKey(token.TokenId));

        response.TokenId = token.TokenId;
        response.Hmac = token.Hmac(_options.SecretKey);
        response.IssueTimestampMs = nowMs;
        response.ExpiryTimestampMs = token.ExpirationTimestampMs;
        response.MaxTimestampMs = maxMs;

        // The limits above ignore expired tokens, but these take memory until they are removed. If the new token does
        // not fit beside them, they are removed now.
        IReadOnlyList<VersionedRecord> removed = TokenLimits.HasRoom(token, Tokens) ? [] : RemoveExpired();
        return new ControllerDecision(
            [.. removed, new VersionedRecord(token.ToRecord(), 0)], response, IsAtomic: removed.Count == 0);
    }

    public ControllerDecision Renew(RenewDelegationTokenRequest request, string principal)
    {
        long nowMs = state.WallClockMs();
        DelegationToken? token = Find(request.Hmac.Span);
        ErrorCode error = token?.IsExpired(nowMs) == true ? ErrorCode.DelegationTokenExpired : Check(token, principal);
        if (error != ErrorCode.None)
        {
            return ControllerDecision.ResponseOnly(new RenewDelegationTokenResponse { ErrorCode = error });
        }

        long expiryMs = After(nowMs, Limited(request.RenewPeriodMs, _options.ExpiryTimeMs), token!.MaxTimestampMs);
        return new ControllerDecision(
            [Update(token, expiryMs)], new RenewDelegationTokenResponse { ExpiryTimestampMs = expiryMs });
    }

    public ControllerDecision Expire(ExpireDelegationTokenRequest request, string principal)
    {
        long nowMs = state.WallClockMs();
        bool removes = request.ExpiryTimePeriodMs < 0;
        DelegationToken? token = Find(request.Hmac.Span);
        ErrorCode error = Check(token, principal);
        if (error != ErrorCode.None || (!removes && token!.IsExpired(nowMs)))
        {
            return ControllerDecision.ResponseOnly(new ExpireDelegationTokenResponse
            {
                ErrorCode = error == ErrorCode.None ? ErrorCode.DelegationTokenExpired : error,
            });
        }

        long expiryMs = removes ? nowMs : After(nowMs, request.ExpiryTimePeriodMs, token!.MaxTimestampMs);
        return new ControllerDecision(
            [removes ? Removal(token!.TokenId) : Update(token!, expiryMs)],
            new ExpireDelegationTokenResponse { ExpiryTimestampMs = expiryMs });
    }

    public IReadOnlyList<VersionedRecord> RemoveExpired()
    {
        long nowMs = state.ExpiryClockMs();
        return [.. Tokens.Where(token => token.IsExpired(nowMs)).Select(token => Removal(token.TokenId))];
    }

    public static VersionedRecord Removal(string id) => new(new RemoveDelegationTokenRecord { TokenId = id }, 0);

    private static long Limited(long requestedMs, long maxMs) => requestedMs > 0 ? Math.Min(requestedMs, maxMs) : maxMs;

    private static long After(long nowMs, long periodMs, long limitMs) => nowMs + Math.Min(periodMs, limitMs - nowMs);

    private static VersionedRecord Update(DelegationToken token, long expiryMs) =>
        new((token with { ExpirationTimestampMs = expiryMs }).ToRecord(), 0);

    private ErrorCode Check(DelegationToken? token, string principal) => token switch
    {
        _ when Availability != ErrorCode.None => Availability,
        null => ErrorCode.DelegationTokenNotFound,
        _ => token.MayRenew(principal) ? ErrorCode.None : ErrorCode.DelegationTokenOwnerMismatch,
    };

    private DelegationToken? Find(ReadOnlySpan<byte> hmac)
    {
        foreach (DelegationToken token in Availability == ErrorCode.None ? Tokens : [])
        {
            byte[] own = _hmacs.GetValue(token, known => known.Hmac(_options.SecretKey));
            if (CryptographicOperations.FixedTimeEquals(own, hmac))
            {
                return token;
            }
        }

        return null;
    }
}
