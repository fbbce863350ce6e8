using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class ConsoleSessionsTests
{
    private static readonly SessionOwner Reader = new(null, AdminRole.Reader);
    private static readonly SessionOwner Eve = new("eve");

    private readonly ManualTime _time = new();
    private MirrorsImage _stored = MirrorsImage.Empty;
    private bool _isCurrent = true;

    [Fact]
    public void Session_OnAnotherNode_NeedsTheSameClusterSecretAndRole()
    {
        (string token, string user) = (LogIn(Node(), Reader), LogIn(Node(), Eve));

        Assert.Equal((Reader, Eve), (Node().Find(With(token)), Node().Find(With(user))));
        Assert.Null(Node(role: AdminRole.Admin).Find(With(token)));
        Assert.All([token, user], one => Assert.Null(Node(secret: "new").Find(With(one))));
        Assert.All([token, user], one => Assert.Null(Node(cluster: "other").Find(With(one))));
    }

    [Fact]
    public void Session_AfterItsLifetime_Ends()
    {
        string cookie = LogIn(Node(), Reader);

        _time.Advance(ConsoleSessions.LifetimeMs - 1);
        Assert.Equal(Reader, Node().Find(With(cookie)));
        _time.Advance(1);
        Assert.Null(Node().Find(With(cookie)));
    }

    [Fact]
    public void Logout_FollowedByManyLogins_StillHolds_AndEndsNoOtherOwner()
    {
        ConsoleSessions node = Node();
        (string user, string ended) = (LogIn(node, Eve), LogIn(Node(), Reader));
        node.End(With(ended));
        for (int i = 0; i <= Logouts.MaxPerOwner; i++)
        {
            _time.Advance(1);
            LogIn(node, Reader);
        }

        Assert.Null(node.Find(With(ended)));
        Assert.Equal(Eve, node.Find(With(user)));
    }

    [Fact]
    public void Logout_Stored_HoldsOnEachNode_AndEndsNoOtherSession()
    {
        ConsoleSessions node = Node();
        (string ended, string other) = (LogIn(node, Eve), LogIn(node, Eve));

        Store(ended);

        Assert.All([node, Node()], one => Assert.Null(one.Find(With(ended))));
        Assert.Equal(Eve, Node().Find(With(other)));
        Assert.Equal(1, node.CountOf("eve"));
        Assert.Empty(new Logouts(_stored).Add(Node().LogoutsOf(With(ended))[0], _time.NowMs));
    }

    [Fact]
    public void Logouts_MoreThanAnOwnerMayStore_AllHold_AndEndNoLaterSessionOrOtherOwner()
    {
        string user = LogIn(Node(), Eve);
        string[] ended = [.. Enumerable.Range(0, Logouts.MaxPerOwner + 2).Select(_ => LogIn(Node(), Reader))];

        Array.ForEach(ended, Store);

        Assert.Equal(Logouts.MaxPerOwner + 1, _stored.Values.Count);
        Assert.All(ended, cookie => Assert.Null(Node().Find(With(cookie))));
        Assert.Equal((Eve, Reader), (Node().Find(With(user)), Node().Find(With(LogIn(Node(), Reader)))));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void Logout_OfASessionThatHasExpiredOnAllClocks_LeavesTheMetadata(long lateMs, int kept)
    {
        Store(LogIn(Node(), Eve));
        _time.Advance(Logouts.SessionLifetimeMs + Logouts.MaxSkewMs + lateMs);

        Store(LogIn(Node(), Reader));

        Assert.Equal(kept, _stored.Values.Count);
    }

    [Fact]
    public void Session_AtANodeWithOutdatedMetadata_CountsOnlyIfItBeganThere()
    {
        (ConsoleSessions node, string earlier) = (Node(), LogIn(Node(), Reader));
        _isCurrent = false;
        string own = LogIn(node, Reader);

        Assert.Equal((null, Reader), (node.Find(With(earlier)), node.Find(With(own))));
        Assert.Equal((true, false), (node.IsInDoubt(With(earlier)), node.IsInDoubt(With(own))));
        _isCurrent = true;
        Assert.False(node.IsInDoubt(With(earlier)));
        Assert.Equal(Reader, node.Find(With(earlier)));
    }

    [Fact]
    public void EndAllOf_SessionThatTheNodeNeverSaw_EndsIt_ButNoLaterOne()
    {
        (ConsoleSessions node, string cookie) = (Node(), LogIn(Node(), Eve));

        node.EndAllOf("eve");

        Assert.Null(node.Find(With(cookie)));
        Assert.Equal(Eve, node.Find(With(LogIn(node, Eve))));
    }

    [Fact]
    public void Cookie_DamagedOrMixedWithAnother_GivesNoOtherSession()
    {
        const string Letters = "09AZaz.%=+-/ ";
        (ConsoleSessions node, Prng random) = (Node(), new Prng(98));
        string[] cookies = [LogIn(node, Reader), LogIn(node, Eve), LogIn(node, new("admin"))];
        Array.ForEach(cookies, cookie => node.End(With(cookie)));
        for (int i = 0; i < 2000; i++)
        {
            string text = string.Join('.', Enumerable.Range(0, 4).Select(n => cookies[random.Below(3)].Split('.')[n]));
            int place = random.Below(text.Length);
            string added = Letters.Substring(random.Below(Letters.Length), random.Below(2));

            Assert.Null(node.Find(With(text.Remove(place, random.Below(2)).Insert(place, added))));
        }
    }

    private static string LogIn(ConsoleSessions node, SessionOwner owner)
    {
        DefaultHttpContext http = new();
        node.Start(http, owner, "secret");
        return http.Response.Headers.SetCookie.ToString().Split(';')[0];
    }

    private static DefaultHttpContext With(string cookie) => new() { Request = { Headers = { Cookie = cookie } } };

    private ConsoleSessions Node(string cluster = "one", string secret = "secret", AdminRole role = AdminRole.Reader) =>
        new(cluster, new Dictionary<string, AdminRole> { [secret] = role }, (_, _) => [secret],
            () => _isCurrent ? new(_stored) : null, _time);

    private void Store(string cookie)
    {
        LogoutData session = Assert.Single(Node().LogoutsOf(With(cookie)));
        new Logouts(_stored).Add(session, _time.NowMs).ForEach(one => _stored = _stored.With(one.Key, one.Value));
    }
}
