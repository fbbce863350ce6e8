using System.Globalization;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The sessions of the console that have been logged out.</summary>
/// <remarks>A session is a signed cookie that every node accepts, so a stolen copy would survive a logout at one node.
/// The metadata therefore has a key OWNER/SESSION for each logout, with the session's start time as its value. If an
/// owner has too many, the key OWNER/ replaces the oldest ones, and ends all of the owner's sessions up to its time.
/// </remarks>
public sealed class Logouts(MirrorsImage stored)
{
    public const long SessionLifetimeMs = 8 * 3_600_000;

    /// <summary>The difference between the nodes' clocks that sessions tolerate.</summary>
    public const long MaxSkewMs = 300_000;

    public const int MaxPerOwner = 1024;

    public bool Contains(LogoutData session) =>
        stored.Values.ContainsKey(KeyOf(session.Owner, session.SessionId))
        || session.StartMs <= EndedUntilMs(session.Owner);

    /// <summary>Returns the start time up to which all sessions of an owner have ended.</summary>
    public long EndedUntilMs(string owner) => TimeOf(KeyOf(owner, ""));

    /// <summary>Returns the keys to set, or with the value null to remove, for one more logout. Each part of the list
    /// from its beginning keeps all earlier logouts.</summary>
    public List<(string Key, string? Value)> Add(LogoutData session, long nowMs)
    {
        if (Contains(session))
        {
            return [];
        }

        string until = KeyOf(session.Owner, "");
        ILookup<bool, string> byExpiry = stored.KeysWith(MirrorKeys.Logout)
            .ToLookup(key => nowMs - TimeOf(key) > SessionLifetimeMs + MaxSkewMs);
        List<(string Key, string? Value)> changes = [.. byExpiry[true].Select(static key => (key, (string?)null))];
        string[] own =
            [.. byExpiry[false].Where(key => key != until && key.StartsWith(until, StringComparison.Ordinal))];
        if (own.Length >= MaxPerOwner)
        {
            string oldest = own.MinBy(TimeOf)!;
            changes.Add((until, TextOf(Math.Max(TimeOf(oldest), TimeOf(until)))));
            changes.Add((oldest, null));
        }

        changes.Add((KeyOf(session.Owner, session.SessionId), TextOf(session.StartMs)));
        return changes;
    }

    private static string KeyOf(string owner, string id) => $"{MirrorKeys.Logout}{owner}/{id}";

    private static string TextOf(long ms) => ms.ToString(CultureInfo.InvariantCulture);

    private long TimeOf(string key) =>
        long.TryParse(stored.Values.GetValueOrDefault(key), CultureInfo.InvariantCulture, out long ms) ? ms : -1;
}
