using KRaftSharp.Broker.Network;
using KRaftSharp.Client;
using KRaftSharp.Testing.Groups;

namespace KRaftSharp.Tests.Integration.Testing;

public sealed class GroupStartsTests
{
    private const string ClientId = "rdkafka";
    private const string Group = "billing";
    private static readonly TopicPartition Orders = new("orders", 0);

    private readonly GroupStarts _starts = new();
    private readonly ConnectionContext _first = new(1, "PLAINTEXT", ListenerKind.Broker, "host");
    private readonly ConnectionContext _second = new(2, "PLAINTEXT", ListenerKind.Broker, "host");

    private bool HasStarted => _starts.HasStarted(Group, Orders, "member", hasOffset: false);

    [Fact]
    public void Fetch_BeforeTheLookup_IsNoStart()
    {
        _starts.OnAsked(ClientId, Orders, Group);

        Fetch(_first);

        Assert.False(HasStarted);
        Assert.True(_starts.HasStarted(Group, Orders, "member", hasOffset: true));
    }

    [Fact]
    public void Fetch_OfAConsumerThatReadBefore_IsNoStart()
    {
        Fetch(_first);

        Start(_first);
        Assert.False(HasStarted);

        Fetch(_second);
        Assert.True(HasStarted);
    }

    [Fact]
    public void Leave_OfAMember_WaitsForTheFetchOfItsSuccessor()
    {
        Start(_first);

        _starts.OnLeave(Group);
        Assert.False(HasStarted);

        Fetch(_second);
        Assert.True(HasStarted);
    }

    [Fact]
    public void Join_OfAMember_NeedsANewLookupOnlyAfterTheFirstRequestForTheOffset()
    {
        Start(_first);

        _starts.OnJoin(Group);
        Assert.True(HasStarted);

        _starts.OnAsked(ClientId, Orders, Group);
        Fetch(_second);
        Assert.False(HasStarted);

        _starts.OnLookedUp(ClientId, Orders);
        _starts.OnAsked(ClientId, Orders, Group);
        Fetch(_second);
        Assert.True(HasStarted);
    }

    [Fact]
    public void HasStarted_PartitionHasMoved_WaitsForTheNewOwner()
    {
        Start(_first);
        Assert.True(HasStarted);

        Assert.False(_starts.HasStarted(Group, Orders, "other", hasOffset: false));

        Start(_second);
        Assert.True(_starts.HasStarted(Group, Orders, "other", hasOffset: false));
    }

    [Fact]
    public void Asked_ByAnotherMember_WaitsForAFetchOfTheOwnersSession()
    {
        Start(_first);

        _starts.OnAsked(ClientId, Orders, Group);
        Assert.False(HasStarted);

        _starts.OnFetch(ClientId, _first, named: [], removed: []);
        Assert.True(HasStarted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Fetch_WithoutThePartition_IsNoStart(bool isInSession)
    {
        Start(_first);
        _starts.OnLeave(Group);

        _starts.OnFetch(ClientId, _first, named: [], isInSession ? [Orders] : null);

        Assert.False(HasStarted);
    }

    [Fact]
    public void Forget_MemberKeepsItsConnection_NeedsAllStepsAgain()
    {
        Start(_first);

        _starts.Forget(Group);
        _starts.OnLookedUp(ClientId, Orders);
        Assert.False(_starts.HasStarted(Group, Orders, "member", hasOffset: true));

        _starts.OnAsked(ClientId, Orders, Group);
        Fetch(_first);
        Assert.False(HasStarted);

        Start(_first);
        Assert.True(HasStarted);
    }

    private void Fetch(ConnectionContext connection) => _starts.OnFetch(ClientId, connection, [Orders], removed: null);

    private void Start(ConnectionContext connection)
    {
        _starts.OnAsked(ClientId, Orders, Group);
        _starts.OnLookedUp(ClientId, Orders);
        Fetch(connection);
    }
}
