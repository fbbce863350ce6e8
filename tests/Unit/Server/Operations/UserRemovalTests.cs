using KRaftSharp.Broker.Network;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Security;
using KRaftSharp.Tests.Unit.Broker.Apis;
using AclOperation = KRaftSharp.Quorum.Acls.AclOperation;
using AclResourceType = KRaftSharp.Quorum.Acls.AclResourceType;

namespace KRaftSharp.Tests.Unit.Server.Operations;

/// <summary>The removal of Alice from simulated nodes, whose connections the test stands in for.</summary>
public sealed class UserRemovalTests : IUserCluster
{
    private const string Root = "User:root";

    private readonly SecuredCluster _secured = new();
    private Action<UserLoginsData> _atBroker = _ => { };
    private Action _beforeClosing = () => { };
    private string _caller = Root;
    private bool _isOtherSoftware;

    public UserRemovalTests()
    {
        SetPassword(1);
        SetPassword(2);
        foreach (var node in _secured.Cluster.Nodes)
        {
            node.OwnHandlers.Serve(ListenerKind.Broker, OwnMessages.UserLogins, (logins, _) =>
            {
                _atBroker(logins);
                return Task.FromResult<UserLoginsData?>(logins);
            });
        }
    }

    private IEnumerable<string> Tokens => Image.DelegationTokens.Tokens.Keys;

    private KRaftSharp.Quorum.Metadata.MetadataImage Image
    {
        get
        {
            _secured.Cluster.Advance(600);
            return _secured.Cluster.Nodes.First().Image;
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Remove_OwnedRequestedAndRenewedTokens_KeepsOnlyTheRenewedOne()
    {
        _secured.Allow(AclOperation.CreateTokens, AclResourceType.User, "User:job");
        string[] own = [Create(SecuredCluster.Alice).TokenId, Create(SecuredCluster.Alice, owner: "job").TokenId];
        string other = Create("User:bob").TokenId;
        Assert.Equal(2, (await RemoveAsync(isDryRun: true)).Tokens.Count);
        Assert.Equal((2, 3), (Image.Scram.Credentials.Count, Tokens.Count()));

        RemovedUser result = await RemoveAsync();

        Assert.Empty(result.Failures);
        Assert.Equal(own.Order(StringComparer.Ordinal), result.Tokens);
        Assert.Equal([other], Tokens);
        Assert.Empty(Image.Scram.Credentials);
        Assert.Collection(result.Notes, note => Assert.Contains(other, note), note => Assert.Contains("1 ACL", note));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Create_AfterTheRemoval_IsRejectedUntilANewPasswordOrTheEndOfTheBar()
    {
        await RemoveAsync();
        Assert.Equal(ErrorCode.DelegationTokenAuthorizationFailed, Create(SecuredCluster.Alice).ErrorCode);
        Assert.Equal(ErrorCode.DelegationTokenAuthorizationFailed, Create(Root, owner: "alice").ErrorCode);
        Assert.Equal(ErrorCode.None, Create("User:bob").ErrorCode);

        SetPassword(1);
        Assert.Equal(ErrorCode.None, Create(SecuredCluster.Alice).ErrorCode);

        await RemoveAsync();
        _secured.Cluster.Advance((int)UserRemovalControl.BarMs);
        Assert.Equal(ErrorCode.None, Create(SecuredCluster.Alice).ErrorCode);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(int.MaxValue, 1)]
    public async Task Remove_PasswordAndTokenMadeMeanwhile_AreRemovedToo(int times, int failures)
    {
        _beforeClosing = () =>
        {
            if (times-- > 0)
            {
                SetPassword(1);
                Assert.Equal(ErrorCode.None, Create(SecuredCluster.Alice).ErrorCode);
            }
        };

        RemovedUser result = await RemoveAsync();

        Assert.Equal(failures, result.Failures.Count);
        Assert.Empty(Image.Scram.Credentials);
        Assert.Empty(Tokens);
    }

    [Fact]
    public async Task Remove_OtherSoftware_DeletesTheCredentialsAndNamesTheRest()
    {
        _isOtherSoftware = true;
        Create(SecuredCluster.Alice);
        Assert.Equal(2, (await RemoveAsync(isDryRun: true)).Mechanisms.Count);

        RemovedUser result = await RemoveAsync();

        Assert.Equal(["SCRAM-SHA-256", "SCRAM-SHA-512"], result.Mechanisms);
        Assert.Empty(Image.Scram.Credentials);
        Assert.Contains("not fully locked out", result.Summary);
        Assert.Contains("they stay valid", result.Failures[0]);
        Assert.StartsWith("Broker 1 is Apache Kafka", result.Failures[1]);
    }

    // Our controller removes the tokens with a user's last password, so only for a user without a password does it
    // stand in for Kafka's.
    [Fact]
    public async Task Remove_OtherSoftwareAndNoPassword_KeepsTheTokenAndSaysSo()
    {
        _isOtherSoftware = true;
        string token = Create("User:bob").TokenId;

        RemovedUser result = await new UserRemoval(this, "bob").RunAsync(isDryRun: false);

        Assert.Equal([token], Tokens);
        Assert.Empty(result.Tokens);
        Assert.Contains("they stay valid", result.Failures[0]);
    }

    [Fact]
    public async Task Remove_LaggingBrokerWithAPlainPassword_NamesBoth()
    {
        _atBroker = logins => (logins.IsBehind, logins.HasPlainPassword) = (true, true);

        RemovedUser result = await RemoveAsync();

        Assert.StartsWith("Broker 1 has not read", result.Failures[0]);
        Assert.Contains("user_alice", result.Failures[^1]);
    }

    [Theory]
    [InlineData(Root, true, ErrorCode.InvalidRequest)]
    [InlineData(SecuredCluster.Alice, false, ErrorCode.InvalidRequest)]
    [InlineData("User:bob", false, ErrorCode.ClusterAuthorizationFailed)]
    public async Task Remove_NodeUserOrSelfOrWithoutAlter_ChangesNothing(string caller, bool isNode, ErrorCode error)
    {
        _secured.Allow(AclOperation.Alter, AclResourceType.Cluster, AclBinding.ClusterName);
        (_caller, _atBroker) = (caller, logins => logins.IsNodeLogin = isNode);

        Assert.Equal(error, (await Assert.ThrowsAsync<KafkaException>(() => RemoveAsync())).Code);
        Assert.Equal(2, Image.Scram.Credentials.Count);
    }

    [Fact]
    public void EndLogins_WithDescribeOnly_IsDenied()
    {
        _secured.Allow(AclOperation.Describe, AclResourceType.Cluster, AclBinding.ClusterName);

        var response = _secured.Call<DescribeUserScramCredentialsResponse>(
            OwnRequests.UserLogins(new() { User = "root" }));

        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, response.ErrorCode);
    }

    Task<IReadOnlyList<int>> IUserCluster.ListBrokersAsync() => Task.FromResult<IReadOnlyList<int>>([1]);

    Task<T> IUserCluster.CallControllerAsync<TResponse, T>(IApiMessage request, Func<TResponse, Outcome<T>> read) =>
        Task.FromResult(read(Send<TResponse>(request, 1)).Value);

    Task<Outcome<T>> IUserCluster.CallBrokerAsync<TResponse, T>(
        int broker, IApiMessage request, Func<TResponse, Outcome<T>> read)
    {
        if (OwnMessages.UserLogins.Read(request.UnknownTags) is { IsDryRun: false })
        {
            _beforeClosing();
        }

        return Task.FromResult(read(Send<TResponse>(request, broker)));
    }

    // Apache Kafka ignores the tagged field.
    private TResponse Send<TResponse>(IApiMessage request, int node)
        where TResponse : class, IApiMessage
    {
        request.UnknownTags = _isOtherSoftware ? null : request.UnknownTags;
        return _secured.Call<TResponse>(request, _caller, node);
    }

    private Task<RemovedUser> RemoveAsync(bool isDryRun = false) => new UserRemoval(this, "alice").RunAsync(isDryRun);

    private void SetPassword(sbyte mechanism)
    {
        AlterUserScramCredentialsRequest request = new()
        {
            Upsertions =
            [
                new()
                {
                    Name = "alice", Mechanism = mechanism, Iterations = 4096, Salt = new byte[1],
                    SaltedPassword = new byte[1],
                },
            ],
        };
        var response = _secured.Call<AlterUserScramCredentialsResponse>(request, Root);
        Assert.Equal(ErrorCode.None, response.Results[0].ErrorCode);
    }

    private CreateDelegationTokenResponse Create(string requester, string owner = "") =>
        _secured.Call<CreateDelegationTokenResponse>(
            new CreateDelegationTokenRequest
            {
                OwnerPrincipalType = "User",
                OwnerPrincipalName = owner,
                Renewers = [new() { PrincipalType = "User", PrincipalName = "alice" }],
            },
            requester);
}
