using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Clients;

/// <summary>The ways in which a client uses a resource: it writes a topic, reads a topic, or is a member of a
/// group.</summary>
internal enum UseKind
{
    Write,
    Read,
    Group,
}

/// <summary>The activity of one client on one node: the topics and groups that it uses, and its errors. A client is all
/// connections with the same user, host and client id. Times are monotonic. Thread-safe.</summary>
internal sealed class ClientRecord(Actor actor)
{
    private const int MaxUses = 200;
    private const long KeptMs = 60_000;

    private readonly Lock _lock = new();

    // The time at which the client last used each topic or group. All connections of the client update it with each
    // request, so only adding a new key takes the lock.
    private readonly ConcurrentDictionary<(UseKind Kind, string? Name, Uuid Id), StrongBox<long>> _uses = new(1, 1);
    private long _lastSeenMs;
    private long _nextSearchMs = long.MinValue;
    private long _errors;
    private volatile NodeEvent? _lastError;
    private volatile string? _throttledBy;
    private long _throttledMs;

    public Actor Actor => actor;

    /// <summary>The number of its open connections. The lock of the <see cref="ClientTable"/> guards it, and
    /// <see cref="Idle"/> too.</summary>
    public int Connections { get; set; }

    /// <summary>The client's place in the table's list of clients that have left, or null while it has a
    /// connection.</summary>
    public LinkedListNode<ClientRecord>? Idle { get; set; }

    public string Software { get; set; } = "";

    public void Touch(long nowMs) => Volatile.Write(ref _lastSeenMs, nowMs);

    /// <param name="name">Empty or null for a topic that the request names by its id.</param>
    public void Use(UseKind kind, string? name, Uuid id, long nowMs)
    {
        (UseKind, string?, Uuid) key =
            string.IsNullOrEmpty(name) ? (kind, null, id) : (kind, EventLog.Cut(name), default);
        if (_uses.TryGetValue(key, out StrongBox<long>? known))
        {
            Volatile.Write(ref known.Value, nowMs);
            return;
        }

        lock (_lock)
        {
            if (_uses.Count < MaxUses || TryMakeRoom(nowMs))
            {
                _uses[key] = new StrongBox<long>(nowMs);
            }
        }
    }

    public void NoteError(NodeEvent refusal)
    {
        Interlocked.Increment(ref _errors);
        _lastError = refusal;
    }

    public void NoteThrottle(string quota, long nowMs)
    {
        Volatile.Write(ref _throttledMs, nowMs);
        _throttledBy = quota;
    }

    /// <param name="wallBaseMs">The wall clock minus the monotonic clock.</param>
    public ClientReport Report(TopicsImage topics, long wallBaseMs)
    {
        ILookup<UseKind, ClientUse> uses = (
            from use in _uses
            let name = use.Key.Name ?? (topics.TryGet(use.Key.Id, out TopicImage? topic) ? topic.Name : null)
            where name is not null
            select (use.Key.Kind, Use: new ClientUse(name, wallBaseMs + use.Value.Value)))
            .OrderBy(static one => one.Use.Name, StringComparer.Ordinal)
            .ToLookup(static one => one.Kind, static one => one.Use);
        return new ClientReport(
            actor.Client, actor.User, actor.Host, Software, Connections, wallBaseMs + Volatile.Read(ref _lastSeenMs),
            [.. uses[UseKind.Write]], [.. uses[UseKind.Read]], [.. uses[UseKind.Group]], Interlocked.Read(ref _errors),
            _lastError)
        {
            LastThrottle = _throttledBy is { } quota ? new(quota, wallBaseMs + Volatile.Read(ref _throttledMs)) : null,
        };
    }

    /// <summary>Forgets the topics and groups that were last used over a minute ago. It looks only once a minute,
    /// because a client that really uses more than the limit would otherwise cause a search with each
    /// request.</summary>
    private bool TryMakeRoom(long nowMs)
    {
        if (nowMs >= _nextSearchMs)
        {
            _nextSearchMs = nowMs + KeptMs;
            foreach (var use in _uses.Where(one => nowMs - one.Value.Value > KeptMs))
            {
                _uses.TryRemove(use);
            }
        }

        return _uses.Count < MaxUses;
    }
}
