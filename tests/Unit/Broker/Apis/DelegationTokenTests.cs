using System.Net;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Tests.Unit.Broker.Apis;

public sealed class DelegationTokenTests
{
    private readonly SecuredCluster _secured =
        new("delegation.token.expiry.time.ms=2000", "delegation.token.expiry.check.interval.ms=10000");

    [Fact]
    public void Token_NotRenewed_ExpiresAndIsRemoved()
    {
        CreateDelegationTokenResponse token = Create();
        Assert.Equal(ErrorCode.None, Renew(token, "User:bob").ErrorCode);
        _secured.Cluster.Advance(2100);
        Assert.Equal(ErrorCode.DelegationTokenExpired, Renew(token, "User:bob").ErrorCode);

        _secured.Cluster.Advance(10_000);

        Assert.Equal(ErrorCode.DelegationTokenNotFound, Renew(token, "User:bob").ErrorCode);
        Assert.All(_secured.Cluster.Nodes, node => Assert.Empty(node.Image.DelegationTokens.Tokens));
    }

    [Fact]
    public void Renew_HugePeriod_EndsAtTheMaxLifetimeAndOnlyForRenewers()
    {
        CreateDelegationTokenResponse token = Create();
        _secured.Cluster.Advance(1500);

        Assert.Equal(token.IssueTimestampMs + 3000, Renew(token, SecuredCluster.Alice).ExpiryTimestampMs);
        Assert.Equal(ErrorCode.DelegationTokenOwnerMismatch, Renew(token, "User:root").ErrorCode);
    }

    [Fact]
    public void Create_TooManyRenewers_IsRefused() =>
        Assert.Equal(ErrorCode.PolicyViolation, CreateLarge(SecuredCluster.Alice, renewers: 1000));

    [Fact]
    [Trait("Category", "Slow")]
    public void Create_BeyondTheShareOfOneUser_IsRefusedUntilItsTokensExpire()
    {
        SecuredCluster secured = new("delegation.token.expiry.time.ms=600000");
        int created = Enumerable.Range(0, 400)
            .TakeWhile(_ => CreateLarge(SecuredCluster.Alice, 200, secured) == ErrorCode.None).Count();

        Assert.InRange(created, 200, 399);
        Assert.Equal(ErrorCode.PolicyViolation, CreateLarge(SecuredCluster.Alice, 200, secured));
        Assert.Equal(ErrorCode.None, CreateLarge("User:bob", 200, secured));
        secured.Cluster.Advance(601_000);
        Assert.Equal(ErrorCode.None, CreateLarge(SecuredCluster.Alice, 200, secured));
        secured.Cluster.Advance(1000);
        Assert.All(secured.Cluster.Nodes, node => Assert.Single(node.Image.DelegationTokens.Tokens));
    }

    [Fact]
    public void Describe_OtherUser_SeesTheTokenOnlyWithAnAcl()
    {
        CreateDelegationTokenResponse token = Create();
        _secured.Allow(AclOperation.DescribeTokens, AclResourceType.User, SecuredCluster.Alice, "User:carol");
        _secured.Allow(AclOperation.Describe, AclResourceType.DelegationToken, token.TokenId, "User:dan");
        DescribeDelegationTokenRequest all = new() { Owners = null };

        Assert.Equal(
            [1, 1, 1, 1, 0],
            ((string[])["alice", "bob", "carol", "dan", "eve"]).Select(
                user => _secured.Call<DescribeDelegationTokenResponse>(all, $"User:{user}").Tokens.Count));
    }

    [Fact]
    public void Create_ForwardedForATokenLogin_IsNotAllowed()
    {
        using EncodedFrame frame = RequestFrame.Encode(new CreateDelegationTokenRequest(), 3, 0, "test");
        EnvelopeRequest envelope = new()
        {
            RequestData = frame.ToArray().AsMemory(sizeof(int)),
            RequestPrincipal = PrincipalCodec.Encode(SecuredCluster.Alice, isToken: true),
            ClientHostAddress = IPAddress.Loopback.GetAddressBytes(),
        };

        ReadOnlyMemory<byte> inner = _secured.Cluster.Call<EnvelopeResponse>(envelope, node: 0).ResponseData!.Value;

        Assert.True(ResponseFrame.TryDecode(inner, ApiKey.CreateDelegationToken, 3, out _, out var response, out _));
        Assert.Equal(ErrorCode.DelegationTokenRequestNotAllowed, ((CreateDelegationTokenResponse)response!).ErrorCode);
    }

    private CreateDelegationTokenResponse Create() => _secured.Call<CreateDelegationTokenResponse>(
        new CreateDelegationTokenRequest
        {
            MaxLifetimeMs = 3000,
            Renewers = [new() { PrincipalType = "User", PrincipalName = "bob" }],
        });

    private ErrorCode CreateLarge(string principal, int renewers, SecuredCluster? secured = null)
    {
        CreateDelegationTokenRequest request = new();
        for (int i = 0; i < renewers; i++)
        {
            request.Renewers.Add(new() { PrincipalType = "User", PrincipalName = $"renewer-{i}" });
        }

        return (secured ?? _secured).Call<CreateDelegationTokenResponse>(request, principal).ErrorCode;
    }

    private RenewDelegationTokenResponse Renew(CreateDelegationTokenResponse token, string principal) =>
        _secured.Call<RenewDelegationTokenResponse>(
            new RenewDelegationTokenRequest { Hmac = token.Hmac, RenewPeriodMs = long.MaxValue }, principal);
}
