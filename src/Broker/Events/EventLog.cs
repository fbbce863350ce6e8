using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Broker.Events;

/// <summary>The events of a node: who changed what, which requests were refused, and why groups rebalanced. Each event
/// is one line of the server log, and stays in a bounded history that a server also stores. Thread-safe.</summary>
/// <remarks>An event such as "topic orders: deleted" names the client and the user who caused it. Clients can cause
/// refusals without limit, so those pass through <see cref="Repeats"/>. Each kind of event has a history of its own, so
/// that a flood of refusals cannot push out a deletion. For the same reason, changes that applications make regularly,
/// such as deleting records, are kept apart from the other changes. See "Events" in
/// docs/operate/monitoring.md.</remarks>
internal sealed partial class EventLog(int nodeId, TimeProvider time, ILogger logger)
{
    public const string Category = "kraftsharp.events";
    public const int MaxNameLength = 255;

    private const int MaxEventsOfAKind = 2000;
    private const int MaxBytesOfAKind = 2 << 20;
    private const int MaxTextLength = 2000;
    private const int FixedBytes = 400;
    private const int IdsPerMs = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Kind, bool IsApart), History> _histories = [];
    private readonly Repeats _repeats = new();
    private long _startMs = time.WallClockMs();
    private long _lastId;

    /// <summary>Called on any thread after an event was added. It must not block.</summary>
    public Action? Added { get; set; }

    /// <summary>Returns an event log that belongs to no node and writes nothing to the server log, for a component that
    /// runs without a node.</summary>
    public static EventLog Detached(TimeProvider time) => new(-1, time, NullLogger.Instance);

    public static string? Cut(string? text, int length = MaxNameLength) =>
        text?.Length > length ? string.Concat(text.AsSpan(0, length - 3), "...") : text;

    /// <summary>Limits the texts of an event, and gives it this node and the time.</summary>
    public NodeEvent Stamp(NodeEvent one) => one with
    {
        Node = nodeId,
        TimeMs = time.WallClockMs(),
        Subject = Cut(one.Subject, 2 * MaxNameLength)!,
        What = Cut(one.What, MaxTextLength)!,
        WhatForAuthor = Cut(one.WhatForAuthor, MaxTextLength),
        Why = Cut(one.Why, MaxTextLength),
        User = Cut(one.User),
        Client = Cut(one.Client),
        Topic = Cut(one.Topic),
        Group = Cut(one.Group),
        TransactionalId = Cut(one.TransactionalId),
        WaitedFor = Cut(one.WaitedFor),
    };

    /// <summary>Adds an event that clients cannot repeat at will.</summary>
    /// <param name="isApart">True to keep the event in a separate history, for a change that applications also make
    /// regularly. Their many events then cannot push out the rare ones.</param>
    public void Add(NodeEvent one, bool isApart = false) => Tell(Stamp(one), isLogged: true, isApart);

    /// <summary>Adds an event that can repeat. In each period, the first events with one key are added, and the rest
    /// only counted.</summary>
    /// <param name="sharedKey">See <see cref="Repeats.Admit"/>.</param>
    public void Add(NodeEvent one, EventPace pace, string key, string? sharedKey = null)
    {
        NodeEvent stamped = Stamp(one);
        NodeEvent? due;
        lock (_lock)
        {
            due = _repeats.Admit(stamped, pace, Cut(key, 4 * MaxNameLength)!, time.MonotonicMs(), sharedKey);
        }

        if (due is not null)
        {
            Tell(due, pace.IsLogged, isApart: pace.MayBeRoutine);
        }
    }

    /// <summary>Adds the counts of repeated events whose period has ended. The node calls it every few
    /// seconds.</summary>
    public void Tick()
    {
        List<(NodeEvent Event, bool IsLogged)> due;
        lock (_lock)
        {
            due = _repeats.TakeDue(time.MonotonicMs());
        }

        due.ForEach(one => Tell(one.Event, one.IsLogged, isApart: false));
    }

    /// <summary>Returns the events in the order of their ids, and the time from which none is missing.</summary>
    /// <param name="kinds">The kinds to read. None means all.</param>
    public (List<NodeEvent> Events, long SinceMs) Read(params IReadOnlyList<string> kinds)
    {
        lock (_lock)
        {
            History[] read =
                [.. from one in _histories where kinds.Count == 0 || kinds.Contains(one.Key.Kind) select one.Value];
            return (
                [.. read.SelectMany(static history => history.Events.Items).OrderBy(static one => one.Id)],
                read.Select(static history => history.SinceMs).Append(_startMs).Max());
        }
    }

    /// <summary>Returns the entries for <see cref="Restore"/> in the order of their ids.</summary>
    /// <param name="afterId">The last event that the caller has stored, or null to get the whole state.</param>
    public List<KeptEvent> Export(long? afterId)
    {
        lock (_lock)
        {
            IEnumerable<KeptEvent> events =
                from history in _histories
                from one in history.Value.Events.Items
                where one.Id > (afterId ?? 0)
                orderby one.Id
                select new KeptEvent(history.Value.SinceMs, one, history.Key.IsApart);
            return afterId is null ? [new KeptEvent(_startMs), .. events] : [.. events];
        }
    }

    /// <summary>Continues the history of an earlier run. Call it before the first event is added.</summary>
    public void Restore(IEnumerable<KeptEvent> entries)
    {
        lock (_lock)
        {
            foreach (KeptEvent entry in entries)
            {
                if (entry.Event is { } one)
                {
                    _lastId = Math.Max(_lastId, one.Id);
                    Keep(one, entry.IsApart).RestoredSinceMs = entry.SinceMs;
                }
                else
                {
                    _startMs = entry.SinceMs;
                }
            }
        }
    }

    private History Keep(NodeEvent one, bool isApart)
    {
        if (!_histories.TryGetValue((one.Kind, isApart), out History? history))
        {
            _histories[(one.Kind, isApart)] = history = new History();
        }

        // An estimate of the event's memory. Its line counts twice, because the names occur both in a field and in a
        // text.
        history.Events.Add(one, FixedBytes + (2 * sizeof(char) * one.Line().Length));
        return history;
    }

    private void Tell(NodeEvent one, bool isLogged, bool isApart)
    {
        lock (_lock)
        {
            _lastId = Math.Max(_lastId + 1, one.TimeMs * IdsPerMs);
            Keep(one with { Id = _lastId }, isApart);
        }

        Added?.Invoke();
        if (isLogged && logger.IsEnabled(LogLevel.Information))
        {
            string line = ForeignText.OneLine(one.Line(), int.MaxValue, '?');
            Told(
                logger, line, one.Kind, one.Subject, one.What, one.Why, one.User, one.Host, one.Client, one.Topic,
                one.Group, one.TransactionalId, one.Error, one.Cause, one.DurationMs, one.WaitedFor, one.Count);
        }
    }

#pragma warning disable SYSLIB1015 // The fields are in the line already, and are properties of a JSON line too.
    [LoggerMessage(4200, LogLevel.Information, "{Line}")]
    private static partial void Told(
        ILogger logger, string line, string kind, string subject, string what, string? why, string? user, string? host,
        string? client, string? topic, string? group, string? transactionalId, string? error, string? cause,
        long? durationMs, string? waitedFor, int count);
#pragma warning restore SYSLIB1015

    private sealed class History
    {
        public NewestItems<NodeEvent> Events { get; } = new(MaxEventsOfAKind, MaxBytesOfAKind);

        public long RestoredSinceMs { get; set; }

        /// <summary>The time before which events were dropped, also in an earlier run; 0 if none was.</summary>
        public long SinceMs => Events.HasDropped ? Events.Items.First().TimeMs : RestoredSinceMs;
    }
}
