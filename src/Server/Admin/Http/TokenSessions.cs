using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The sessions for which browsers have exchanged an admin token. Thread-safe.</summary>
internal sealed class TokenSessions(SessionCookie cookie, TimeProvider time)
{
    public const int MaxPerRole = 1024;

    private readonly ConcurrentDictionary<string, Session> _sessions = new();

    public void Start(HttpContext http, AdminRole role)
    {
        End(http);
        foreach (KeyValuePair<string, Session> old in _sessions.Where(one => one.Value.Role == role)
            .OrderBy(one => one.Value.Start).SkipLast(MaxPerRole - 1))
        {
            _sessions.TryRemove(old);
        }

        string id = SessionCookie.NewId();
        _sessions[KeyOf(id)] = new Session(role, time.GetTimestamp());
        cookie.Write(http, id);
    }

    public AdminRole RoleOf(HttpContext http) =>
        cookie.Read(http) is { } id && _sessions.TryGetValue(KeyOf(id), out Session? session)
        && time.GetElapsedTime(session.Start) < SessionCookie.Lifetime
            ? session.Role
            : AdminRole.None;

    public void End(HttpContext http)
    {
        if (cookie.Read(http) is { } id)
        {
            _sessions.TryRemove(KeyOf(id), out _);
        }
    }

    // With a hash, neither the table nor the time of a lookup reveals an id.
    private static string KeyOf(string id) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(id)));

    private sealed record Session(AdminRole Role, long Start);
}
