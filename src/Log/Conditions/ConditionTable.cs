using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Conditions;

/// <summary>The part of a <c>ConditionBoard</c> for one kind of failure. It keeps the subjects that fail, such as
/// partitions, and limits their number and their lines in the server log. Each method returns the lines to write.
/// Thread-safe.</summary>
internal sealed class ConditionTable(ConditionKind kind, TimeProvider time)
{
    public const int MaxSubjects = 1000;
    public const int MaxNamed = 10;
    public const int MaxTextLength = 1000;
    public const int MaxLinesPerMinute = 10;
    public const long ReminderMs = 600_000;
    private const long MinuteMs = 60_000;
    private const long SweepMs = 1000;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Queue<long> _linesMs = new();
    private long _nextSweepMs = long.MinValue;
    private int _lasting;
    private volatile bool _isEmpty = true;

    public ConditionKind Kind => kind;

    public bool IsEmpty => _isEmpty;

    public ConditionLine[] Raise(string subject, ConditionCause cause)
    {
        lock (_lock)
        {
            long nowMs = time.MonotonicMs();
            ConditionLine[] lines = nowMs >= _nextSweepMs ? Sweep(nowMs) : [];
            if (_entries.TryGetValue(subject, out Entry? entry) && HasEnded(entry, nowMs))
            {
                (lines, entry) = ([.. lines, .. Remove(entry)], null);
            }

            entry = cause.IsGone?.Invoke() == true ? null : entry ?? Add(subject, cause, nowMs);
            if (entry is null)
            {
                return lines;
            }

            (entry.Cause, entry.LastMs) = (cause, nowMs);
            if (!entry.IsLasting && nowMs - entry.FirstMs >= (cause.PatienceMs ?? kind.PatienceMs))
            {
                entry.IsLasting = true;
                _lasting++;
            }

            return entry.IsLasting && TakeLine(entry, nowMs)
                ? [.. lines, new ConditionLine(Describe(entry), HasEnded: false, cause.IsError, cause.Error)]
                : lines;
        }
    }

    public ConditionLine[] Clear(string subject)
    {
        lock (_lock)
        {
            long nowMs = time.MonotonicMs();
            ConditionLine[] lines = _entries.TryGetValue(subject, out Entry? entry) ? Remove(entry) : [];
            return nowMs >= _nextSweepMs ? [.. lines, .. Sweep(nowMs)] : lines;
        }
    }

    public ConditionLine[] Read(List<Condition> conditions)
    {
        lock (_lock)
        {
            ConditionLine[] lines = Sweep(time.MonotonicMs());

            // The health leaves out what other findings explain, so those must not take the places of the rest.
            conditions.AddRange(_entries.Values.Where(static entry => entry.IsLasting)
                .OrderBy(entry => (entry.Cause.ExplainedBy ?? kind.ExplainedBy).Count).Take(MaxNamed).Select(Describe));
            return lines;
        }
    }

    private static string Plain(string text) => ForeignText.OneLine(text, MaxTextLength);

    /// <summary>Returns null if the table is full. The subject then gets a place at a later failure.</summary>
    private Entry? Add(string subject, ConditionCause cause, long nowMs)
    {
        if (_entries.Count >= MaxSubjects)
        {
            return null;
        }

        _isEmpty = false;
        return _entries[subject] = new Entry(subject, nowMs, time.WallClockMs()) { Cause = cause };
    }

    private bool HasEnded(Entry entry, long nowMs) =>
        nowMs - entry.LastMs >= kind.LapseMs || entry.Cause.IsGone?.Invoke() == true;

    private ConditionLine[] Sweep(long nowMs)
    {
        _nextSweepMs = nowMs + SweepMs;
        return [.. _entries.Values.Where(entry => HasEnded(entry, nowMs)).ToList().SelectMany(Remove)];
    }

    private ConditionLine[] Remove(Entry entry)
    {
        _entries.Remove(entry.Subject);
        _isEmpty = _entries.Count == 0;
        _lasting -= entry.IsLasting ? 1 : 0;
        return entry.Logged is null ? [] : [new ConditionLine(Describe(entry), HasEnded: true)];
    }

    private bool TakeLine(Entry entry, long nowMs)
    {
        // Some causes have other words at each attempt, such as the id of a request.
        if (entry.Logged is var (text, atMs) && nowMs - atMs < (text == entry.Cause.Text ? ReminderMs : MinuteMs))
        {
            return false;
        }

        while (_linesMs.TryPeek(out long oldestMs) && nowMs - oldestMs >= MinuteMs)
        {
            _linesMs.Dequeue();
        }

        if (_linesMs.Count >= MaxLinesPerMinute)
        {
            return false;
        }

        _linesMs.Enqueue(nowMs);
        entry.Logged = (entry.Cause.Text, nowMs);
        return true;
    }

    private Condition Describe(Entry entry) => new(
        kind.Code, kind.Title, Plain(entry.Subject), $"{Plain(entry.Cause.Text).TrimEnd('.', ' ')}.",
        entry.Cause.Remedy ?? kind.Remedy, entry.SinceMs, _lasting,
        (entry.Cause.ExplainedBy ?? kind.ExplainedBy).Select(static other => other.Code).ToArray())
    {
        IsRed = kind.IsRed,
    };

    /// <param name="firstMs">The monotonic time of the first failure.</param>
    /// <param name="sinceMs">The same by the wall clock.</param>
    private sealed class Entry(string subject, long firstMs, long sinceMs)
    {
        public string Subject => subject;

        public long FirstMs => firstMs;

        public long SinceMs => sinceMs;

        public required ConditionCause Cause { get; set; }

        public long LastMs { get; set; }

        public bool IsLasting { get; set; }

        public (string Text, long AtMs)? Logged { get; set; }
    }
}
