using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Segments;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Log.Order;

/// <summary>Runs every caller of <see cref="BatchOrder"/> over the same logs.</summary>
public sealed class BatchOrderTests
{
    private const int MaxReads = 500;

    private static readonly Caller[] Callers =
    [
        new("a read", Read),
        new("the scan", Scan),
        new("the check before an upload", CheckCopies),
        new("a remote read", ReadRemote),
        new("a mirror or a backup", ReadForeign),
        new("a repair", Repair) { LacksEnd = true },
        new("a follower", Follow) { LacksEnd = true },
        new("the recovery", Recover), // last, because it cuts the log
    ];

    private enum Outcome
    {
        Complete,
        Alarm,

        /// <summary>The caller never gets to see the changed batch.</summary>
        Blind,
    }

    [Property(MaxTest = 600)]
    public void EveryCaller_OneBaseOffsetIsChanged_NoticesItAndPassesNothingWrongOn(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        ShiftedLog log = new(random, hasGaps: random.Below(2) == 0);
        log.Damage(random);
        bool passesEnd = log.Shift > 0 && log.Victim == log.Batches.Count - 1;
        foreach (Caller caller in Callers.Where(one => !(one.LacksEnd && passesEnd)))
        {
            List<byte[]> passed = [];
            Outcome outcome = caller.Run(log, random, passed);

            string what = $"{caller.Name}, batch {log.Victim} moved by {log.Shift}";
            Assert.True(
                passed.All(batch => log.Batches.Any(right => right.Bytes.SequenceEqual(batch))),
                $"a batch is passed on at wrong offsets: {what}");
            Assert.True(outcome != Outcome.Complete, $"the damage is not noticed: {what}");
        }
    }

    [Property(MaxTest = 200)]
    [Trait("Category", "Slow")]
    public void EveryCaller_LogHasGaps_PassesAllOnWithoutAnAlarm(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        ShiftedLog log = new(random, hasGaps: true);
        foreach (Caller caller in Callers)
        {
            List<byte[]> passed = [];
            Assert.True(caller.Run(log, random, passed) == Outcome.Complete, $"a false alarm: {caller.Name}");
            Assert.Equal(log.Batches.Select(static batch => batch.Bytes), passed);
        }
    }

    /// <summary>Adds the whole batches to a list, and returns the offset after them.</summary>
    private static long? Pass(ReadOnlySpan<byte> records, List<byte[]> passed)
    {
        long? next = null;
        foreach (RecordBatchView batch in new RecordBatchEnumerator(records))
        {
            passed.Add(batch.Bytes.ToArray());
            next = batch.NextOffset;
        }

        return next;
    }

    private static Outcome Read(ShiftedLog log, Prng random, List<byte[]> passed) =>
        ReadAll(log.World.Log, random, passed) == log.End ? Outcome.Complete : Outcome.Alarm;

    private static long ReadAll(PartitionLog log, Prng random, List<byte[]> passed)
    {
        long offset = 0;
        while (offset < log.LogEndOffset)
        {
            using LogReadResult read = log.Read(offset, random.Below(800), long.MaxValue, minOneBatch: true);
            if (read.Error == ErrorCode.CorruptMessage)
            {
                break;
            }

            offset = Assert.NotNull(Pass(read.Records.Span, passed));
        }

        return offset;
    }

    private static Outcome Scan(ShiftedLog log, Prng random, List<byte[]> passed)
    {
        foreach ((ShiftedLog.Segment segment, LogSegment stored) in log.Segments.Zip(log.World.Log.Segments))
        {
            if (new KRaftSharp.Log.Integrity.SegmentWalk(log.World.Log.State, stored).ReadSlice(null) is { } damage)
            {
                Assert.InRange(damage.Offset, segment.Start, log.Batches[log.Victim].BaseOffset);
                return Outcome.Alarm;
            }

            Pass(log.Bytes(segment.From, segment.To), passed);
        }

        return Outcome.Complete;
    }

    private static RemoteSegment CopyOf(ShiftedLog log, ShiftedLog.Segment segment) =>
        RemoteSegments.Of(1, segment.Start, segment.End - 1) with
        {
            SizeBytes = log.Bytes(segment.From, segment.To).Length,
        };

    private static Outcome CheckCopies(ShiftedLog log, Prng random, List<byte[]> passed)
    {
        foreach (ShiftedLog.Segment segment in log.Segments)
        {
            using SealedSegment source = log.World.Log.TakeSealed(segment.Start)!;
            if (CopyCheck.FindDamageAsync(source, CopyOf(log, segment), default).Result is { } position)
            {
                Pass(log.Bytes(segment.From, segment.To).AsSpan(0, (int)position), passed);
                return Outcome.Alarm;
            }

            Pass(log.Bytes(segment.From, segment.To), passed);
        }

        return Outcome.Complete;
    }

    private static Outcome ReadRemote(ShiftedLog log, Prng random, List<byte[]> passed)
    {
        foreach (ShiftedLog.Segment segment in log.Segments)
        {
            byte[] bytes = log.Bytes(segment.From, segment.To);
            for (BatchPlace place = new(0, segment.Start); place.Position < bytes.Length;)
            {
                BatchPlace end = BatchCheck.SoundEnd(
                    bytes.AsSpan(place.Position), place, CopyOf(log, segment), long.MaxValue, random.Below(800), out _,
                    out string? damage);
                Pass(bytes.AsSpan(place.Position..end.Position), passed);
                if (damage is not null)
                {
                    return Outcome.Alarm;
                }

                Assert.NotEqual(place, end);
                place = end;
            }
        }

        return Outcome.Complete;
    }

    private static Outcome ReadForeign(ShiftedLog log, Prng random, List<byte[]> passed)
    {
        ShiftedSource source = new(log, random);
        ReadPosition at = new(0) { IsStart = true };
        for (int reads = 0; at.Offset < log.End; reads++)
        {
            Assert.True(reads < MaxReads, "the copy never ends");
            ForeignRead read = new(at, source.Fetch(at.FetchOffset), checksCrc: true);
            Pass(read.Batches.Span, passed);
            if (read.End != ReadEnd.Exhausted || (read.Batches.IsEmpty && !read.IsPreliminary))
            {
                return Outcome.Alarm;
            }

            // After an interruption, a copy knows only its end.
            at = (read.Batches.IsEmpty, random.Below(3)) switch
            {
                (true, _) => at with { RepeatsLastBatch = false, Gap = read.Gap },
                (_, 0) => new(read.NextOffset) { RepeatsLastBatch = true },
                _ => new(read.NextOffset) { Gap = read.Gap },
            };
        }

        return source.CanHideVictim ? Outcome.Blind : Outcome.Complete;
    }

    private static Outcome Repair(ShiftedLog log, Prng random, List<byte[]> passed)
    {
        ReplicaCursor cursor = new(
            new RepairSource(1, IsInSync: true, _ => Task.FromResult<(ErrorCode, ReadOnlyMemory<byte>)>(
                (ErrorCode.None, log.Response(passed.Count, log.Batches.Count, random)))),
            log.End);
        for (long offset = 0; offset < log.End; offset = Assert.NotNull(Pass(cursor.Bytes.Span, passed)))
        {
            if (cursor.SeekAsync(offset).AsTask().Result != ReplicaContent.Batch)
            {
                return Outcome.Alarm;
            }

            // A repair can also begin inside a batch, so the cursor leaves this comparison to its user.
            if (cursor.Batch.BaseOffset < offset)
            {
                return Outcome.Alarm;
            }
        }

        return Outcome.Complete;
    }

    private static Outcome Follow(ShiftedLog log, Prng random, List<byte[]> passed)
    {
        LogWorld follower = ShiftedLog.NewWorld(random);
        bool isAppended = true;
        while (isAppended && passed.Count < log.Batches.Count)
        {
            byte[] response = log.Response(passed.Count, log.Batches.Count, random);
            follower.Do(() => isAppended = follower.Log.AppendAsFollower(response).IsSuccess);
            Pass(isAppended ? response : [], passed);
        }

        return isAppended ? Outcome.Complete : Outcome.Alarm;
    }

    private static Outcome Recover(ShiftedLog log, Prng random, List<byte[]> passed)
    {
        log.World.KillProcess();
        log.World.Open(isClean: false);
        Assert.Equal(log.World.Log.LogEndOffset, ReadAll(log.World.Log, random, passed));
        return passed.Count == log.Batches.Count ? Outcome.Complete : Outcome.Alarm;
    }

    /// <param name="Run">Reads the whole log, and adds the batches that it would pass on to the list.</param>
    private sealed record Caller(string Name, Func<ShiftedLog, Prng, List<byte[]>, Outcome> Run)
    {
        /// <summary>True if it is not told where the log ends.</summary>
        public bool LacksEnd { get; init; }
    }
}
