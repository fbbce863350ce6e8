namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>A record as a consumer gets it. A null value is a tombstone.</summary>
internal sealed record ReadRecord(long Offset, long TimestampMs, string Key, string? Value);

/// <param name="AtMs">The time of the acknowledgement, of the record or of its commit marker.</param>
/// <param name="DecidedAt">The offset of that record or marker.</param>
internal sealed record CommittedRecord(ReadRecord Record, long AtMs, long DecidedAt);

/// <summary>A topic of the first cluster with all that was committed to it, and the judge of its copies.</summary>
internal sealed class OriginalTopic(string name)
{
    public const int RetentionMs = 6000;

    // The clocks of the machines differ.
    private const int SkewMs = 1000;

    public string Name => name;

    public bool IsCompacted { get; init; }

    public bool IsTiered { get; init; }

    public bool Expires { get; init; }

    public List<CommittedRecord> Committed { get; } = [];

    /// <summary>The DeleteRecords requests. The time of one without a response is the maximum.</summary>
    public List<(long Offset, long AtMs)> Trims { get; } = [];

    /// <summary>The group that reads the topic. A line that names it does not name the topic.</summary>
    public string Group => $"readers-{name[^3..]}";

    /// <summary>The acknowledged commits of the group. A reset lowers the offset.</summary>
    public List<(long Offset, long AtMs)> Positions { get; } = [];

    /// <summary>The offset from which a command of the chain has said that records can be missing.</summary>
    public long NamedFrom { get; set; } = long.MaxValue;

    /// <summary>Returns the records that a copy of a time must have, unless compaction has replaced them.</summary>
    public List<ReadRecord> Promised(long untilMs, long wallClockMs) =>
    [
        .. from one in Committed
           where one.AtMs <= untilMs && one.DecidedAt < NamedFrom
           where Trims.TrueForAll(trim => one.Record.Offset >= trim.Offset)
           where !Expires || one.Record.TimestampMs > wallClockMs - RetentionMs + SkewMs
           select one.Record,
    ];

    /// <summary>True if the group had an offset at a time or later. A copy limits it to its own end.</summary>
    /// <param name="offset">-1 for none.</param>
    public bool HadPosition(long offset, long sinceMs, long end) => Positions.Select(one => one.Offset).Prepend(-1)
        .Skip(Positions.Count(one => one.AtMs <= sinceMs)).Any(one => Math.Min(one, end) == offset);

    /// <summary>Returns a record that was never committed, or that was deleted before a time.</summary>
    public ReadRecord? FindForeign(List<ReadRecord> seen, long untilMs) =>
        seen.Except(Committed.Select(one => one.Record)).FirstOrDefault()
        ?? seen.Find(one => Trims.Exists(trim => trim.AtMs <= untilMs && one.Offset < trim.Offset));

    /// <summary>Returns a promised record that a reader lacks. In a compacted topic a later state of its key serves.
    /// </summary>
    /// <param name="end">The end of the copy.</param>
    public ReadRecord? FindMissing(List<ReadRecord> promised, List<ReadRecord> seen, long end)
    {
        return promised.Except(seen).LastOrDefault(one => !IsCompacted || !IsReplaced(one));

        bool IsReplaced(ReadRecord record) => seen.FindLast(one => one.Key == record.Key) is { } last
            ? last.Offset > record.Offset
            : Committed.Exists(one => one.Record.Key == record.Key && one.Record.Value is null
                && one.Record.Offset >= record.Offset && one.DecidedAt < end);
    }
}
