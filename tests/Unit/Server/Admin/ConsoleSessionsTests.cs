using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Server.Admin.Http;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class ConsoleSessionsTests
{
    private static readonly SessionOwner Reader = new(null, AdminRole.Reader);
    private static readonly SessionOwner Eve = new("eve");

    private readonly ManualTime _time = new();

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
        for (int i = 0; i <= ConsoleSessions.MaxPerOwner; i++)
        {
            _time.Advance(1);
            LogIn(node, Reader);
        }

        Assert.Null(node.Find(With(ended)));
        Assert.Equal(Eve, node.Find(With(user)));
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
        new(cluster, new Dictionary<string, AdminRole> { [secret] = role }, (_, _) => [secret], _time);
}
