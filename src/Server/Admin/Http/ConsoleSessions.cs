using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The login sessions of the console's users. A session's cookie is signed with the secret of its login, such
/// as the admin token. So it is valid on every node that has this secret, and ends when the secret changes.
/// Thread-safe.</summary>
/// <param name="keysOfUser">Returns the keys that a user's cookie can be signed with.</param>
/// <param name="logouts">Returns the logouts in the metadata, or null while this node's metadata may be outdated.
/// </param>
internal sealed class ConsoleSessions(
    string clusterId, IReadOnlyDictionary<string, AdminRole> tokens,
    Func<HttpContext, string, IEnumerable<string>> keysOfUser, Func<Logouts?> logouts, TimeProvider time)
{
    public const long LifetimeMs = Logouts.SessionLifetimeMs;

    private readonly SessionCookie _cookie = new(clusterId);
    private readonly Lock _lock = new();
    private readonly Dictionary<SessionOwner, Seen> _seen = [];

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Replaces the browser's session.</summary>
    /// <param name="key">The token, or a key of the user.</param>
    public void Start(HttpContext http, SessionOwner owner, string key)
    {
        EndSent(http);
        Session session;
        lock (_lock)
        {
            Seen seen = SeenOf(owner);
            long endedUntilMs = Math.Max(seen.EndedUntilMs, logouts()?.EndedUntilMs(owner.Hash) ?? -1);
            session = new(owner, Math.Max(NowMs, endedUntilMs + 1), RandomNumberGenerator.GetHexString(32));
            seen.Note(session, isOpen: true);
        }

        string user = Convert.ToBase64String(Encoding.UTF8.GetBytes(owner.User ?? ""));
        _cookie.Write(http, $"{session.StartMs}.{session.Id}.{user}.{Convert.ToBase64String(Sign(session, key))}");
    }

    /// <summary>Returns the owner of a request's session, or null.</summary>
    public SessionOwner? Find(HttpContext http) => SessionsOf(http).FirstOrDefault(IsOpen)?.Owner;

    /// <summary>True if a request has a session that this node cannot judge, because it has not read the logouts.
    /// </summary>
    public bool IsInDoubt(HttpContext http) => logouts() is null && SessionsOf(http).Any(one => !HasSeen(one));

    /// <summary>Returns what the cluster must store to end the sessions of a request on all nodes.</summary>
    public LogoutData[] LogoutsOf(HttpContext http) => [.. SessionsOf(http).Select(static one => one.ToLogout())];

    /// <summary>Logs a browser out by deleting its cookie. This node also rejects any copy of that cookie at once, even
    /// if the cluster cannot store the logout.</summary>
    public void End(HttpContext http)
    {
        EndSent(http);
        http.Response.Cookies.Delete(_cookie.NameOf(http));
    }

    /// <summary>Counts the sessions of a user that this node has seen, and that have not expired or ended.</summary>
    public int CountOf(string user)
    {
        lock (_lock)
        {
            Logouts? stored = logouts();
            return _seen.GetValueOrDefault(new(user))?.IsOpen.Count(
                one => one.Value && IsRecent(one.Key.StartMs) && stored?.Contains(one.Key.ToLogout()) != true) ?? 0;
        }
    }

    public void EndAllOf(string user)
    {
        lock (_lock)
        {
            Seen seen = SeenOf(new(user));
            seen.EndedUntilMs = seen.IsOpen.Keys.Select(one => one.StartMs).Concat([NowMs, seen.EndedUntilMs]).Max();
            seen.IsOpen.Clear();
        }
    }

    private void EndSent(HttpContext http)
    {
        foreach ((string name, string value) in _cookie.Read(http))
        {
            if (Verify(http, value) is not { } session)
            {
                continue;
            }

            lock (_lock)
            {
                SeenOf(session.Owner).Note(session, isOpen: false);
            }

            if (name != _cookie.NameOf(http))
            {
                http.Response.Cookies.Delete(name);
            }
        }
    }

    private IEnumerable<Session> SessionsOf(HttpContext http) =>
        _cookie.Read(http).Select(one => Verify(http, one.Value)).OfType<Session>();

    private bool HasSeen(Session session)
    {
        lock (_lock)
        {
            return SeenOf(session.Owner).IsOpen.ContainsKey(session);
        }
    }

    private bool IsOpen(Session session)
    {
        // A node that cannot join its cluster accepts only the sessions that it has started, so that an operator can
        // still log in and see the cause.
        if (logouts()?.Contains(session.ToLogout()) ?? !HasSeen(session))
        {
            return false;
        }

        lock (_lock)
        {
            Seen seen = SeenOf(session.Owner);
            bool isOpen = session.StartMs > seen.EndedUntilMs && seen.IsOpen.GetValueOrDefault(session, true);
            seen.Note(session, isOpen);
            return isOpen;
        }
    }

    private Session? Verify(HttpContext http, string cookie)
    {
        if (cookie.Split('.') is not [var start, var id, var name, var proof]
            || !long.TryParse(start, NumberStyles.None, CultureInfo.InvariantCulture, out long startMs)
            || !IsRecent(startMs) || ScramAlgorithm.Decode(proof) is not { } signature)
        {
            return null;
        }

        // The cookie names no role. A token's session gets the role of the token whose signature matches.
        string user = Encoding.UTF8.GetString(ScramAlgorithm.Decode(name) ?? []);
        IEnumerable<(SessionOwner Owner, string Key)> signers = name.Length == 0
            ? tokens.Select(token => (new SessionOwner(null, token.Value), token.Key))
            : keysOfUser(http, user).Select(key => (new SessionOwner(user), key));
        return (
            from signer in signers
            let session = new Session(signer.Owner, startMs, id)
            where CryptographicOperations.FixedTimeEquals(signature, Sign(session, signer.Key))
            select session).FirstOrDefault();
    }

    private byte[] Sign(Session session, string key) => HMACSHA256.HashData(
        Encoding.UTF8.GetBytes(key),
        Encoding.UTF8.GetBytes(
            $"session.{clusterId}.{session.StartMs}.{session.Id}.{session.Owner.Role}.{session.Owner.User}"));

    private bool IsRecent(long startMs) => NowMs - startMs is >= -Logouts.MaxSkewMs and < LifetimeMs;

    private Seen SeenOf(SessionOwner owner) => _seen.GetValueOrDefault(owner) ?? (_seen[owner] = new Seen());

    private sealed record Session(SessionOwner Owner, long StartMs, string Id)
    {
        public LogoutData ToLogout() => new() { Owner = Owner.Hash, SessionId = Id, StartMs = StartMs };
    }

    /// <summary>The newest sessions of one owner.</summary>
    private sealed class Seen
    {
        public Dictionary<Session, bool> IsOpen { get; } = [];

        /// <summary>The start time up to which all sessions have ended.</summary>
        public long EndedUntilMs { get; set; } = -1;

        public void Note(Session session, bool isOpen)
        {
            IsOpen[session] = isOpen;
            if (IsOpen.Count > Logouts.MaxPerOwner)
            {
                // Forget the oldest session. If it was logged out, its cookie would become valid again, so end all
                // sessions that are at least as old.
                (Session oldest, bool wasOpen) = IsOpen.MinBy(static one => one.Key.StartMs);
                IsOpen.Remove(oldest);
                EndedUntilMs = wasOpen ? EndedUntilMs : Math.Max(EndedUntilMs, oldest.StartMs);
            }
        }
    }
}

/// <summary>A user of the cluster, or else the holder of a token with this role.</summary>
internal sealed record SessionOwner(string? User, AdminRole Role = AdminRole.None)
{
    /// <summary>The owner's name in the metadata, which has a fixed length.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Role}.{User}")), 0, 16);
}
