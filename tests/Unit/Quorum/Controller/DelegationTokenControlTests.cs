using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

/// <summary>The controller's decisions on tokens (KIP-48), and on the removal of their owner.</summary>
public sealed class DelegationTokenControlTests
{
    private const string Alice = "User:alice";

    private readonly ControllerBench _bench =
        ControllerBench.WithBrokers(0, options => options with { Tokens = new() { SecretKey = "key" } });

    private int Tokens => _bench.Image.DelegationTokens.Tokens.Count;

    [Fact]
    public void Create_TokenLargerThanItsLimit_IsRejected()
    {
        CreateDelegationTokenRequest request =
            new() { Renewers = [new() { PrincipalType = "User", PrincipalName = new('r', 16 * 1024) }] };

        Assert.Equal(ErrorCode.PolicyViolation, Call<CreateDelegationTokenResponse>(Alice, request).ErrorCode);
        Assert.Equal(0, Tokens);
    }

    [Theory]
    [InlineData(Alice, ErrorCode.None, 0)]
    [InlineData("User:bob", ErrorCode.DelegationTokenOwnerMismatch, 1)]
    public void RenewAndExpire_ByAnyUser_SucceedOnlyForTheOwner(string caller, ErrorCode expected, int left)
    {
        ReadOnlyMemory<byte> hmac = CreateToken().Hmac;
        RenewDelegationTokenRequest renewal = new() { Hmac = hmac, RenewPeriodMs = 1000 };
        ExpireDelegationTokenRequest expiry = new() { Hmac = hmac, ExpiryTimePeriodMs = -1 };

        Assert.Equal(expected, Call<RenewDelegationTokenResponse>(caller, renewal).ErrorCode);
        Assert.Equal(expected, Call<ExpireDelegationTokenResponse>(caller, expiry).ErrorCode);
        Assert.Equal(left, Tokens);
    }

    [Theory]
    [InlineData("User:admin", false, ErrorCode.None, 0)]
    [InlineData("User:admin", true, ErrorCode.None, 1)]
    [InlineData(Alice, false, ErrorCode.InvalidRequest, 1)]
    public void RemoveUser_AnyRequest_TakesItsTokensUnlessItIsADryRunOrItsOwn(
        string caller, bool isDryRun, ErrorCode expected, int left)
    {
        CreateToken();
        AlterUserScramCredentialsRequest request = new()
        {
            UnknownTags = OwnMessages.UserRemoval.ToFields(new UserRemovalData { User = "alice", IsDryRun = isDryRun }),
        };

        Assert.Equal(expected, Call<AlterUserScramCredentialsResponse>(caller, request).Results[0].ErrorCode);
        Assert.Equal(left, Tokens);
    }

    [Fact]
    public void DeleteCredential_OnlyTheLastOne_TakesTheTokensAndBarsNewOnes()
    {
        SetPassword(1);
        SetPassword(2);
        CreateToken();
        Call<CreateDelegationTokenResponse>("User:bob", new CreateDelegationTokenRequest());

        DeletePassword(1);
        Assert.Equal(2, Tokens);
        DeletePassword(2);

        Assert.Equal("User:bob", Assert.Single(_bench.Image.DelegationTokens.Tokens.Values).Owner);
        Assert.Equal(ErrorCode.DelegationTokenAuthorizationFailed, CreateToken().ErrorCode);

        void SetPassword(sbyte mechanism) => Alter(new()
        {
            Upsertions =
                [new() { Name = "alice", Mechanism = mechanism, Iterations = 4096, SaltedPassword = new byte[1] }],
        });

        void DeletePassword(sbyte mechanism) =>
            Alter(new() { Deletions = [new() { Name = "alice", Mechanism = mechanism }] });

        void Alter(AlterUserScramCredentialsRequest request) => Assert.Equal(
            ErrorCode.None, Call<AlterUserScramCredentialsResponse>("User:admin", request).Results[0].ErrorCode);
    }

    private CreateDelegationTokenResponse CreateToken() =>
        Call<CreateDelegationTokenResponse>(Alice, new CreateDelegationTokenRequest());

    private T Call<T>(string principal, IApiMessage request)
        where T : IApiMessage => _bench.Call<T>(request, 2, principal: principal);
}
