using System.Buffers.Binary;
using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Log;
using KRaftSharp.Tests.Property.Simulation.Disk;

namespace KRaftSharp.Tests.Property.Transactions;

/// <summary>
/// One log with interleaved transactions, rolls, crashes and truncations: read_committed shows all of a transaction or
/// none of it, wherever a fetch starts, and the last stable offset stops at the first open transaction.
/// </summary>
public sealed class ReadCommittedTests
{
    [Property(MaxTest = 400)]
    public void ReadCommitted_OverAnyHistory_ShowsAllOfATransactionOrNone(DoNotSize<ulong> seed) =>
        Assert.Null(new Run(seed.Item, PlantedFault.None).RunCase());

    [Property(MaxTest = 200)]
    public void ReadCommitted_AfterPowerLossesAndResumePoints_ShowsAllOfATransactionOrNone(DoNotSize<ulong> seed) =>
        Assert.Null(new Run(seed.Item, PlantedFault.None) { LosesPower = true }.RunCase());

    /// <summary>Regression: truncating a marker must reopen its transaction, even after a restart from a later
    /// snapshot.</summary>
    [Fact]
    public void TruncationOfAMarkerBelowTheSnapshot_OpensItsTransactionAgain() =>
        Assert.Null(new Run(16221155065159173301, PlantedFault.None).RunCase());

    /// <summary>Regression: a pending flush wrote a deleted segment's aborted transactions into a new segment of the
    /// same name.</summary>
    [Fact]
    public void FlushAcrossATruncation_LeavesNoAbortedTransactions() =>
        Assert.Null(new Run(9450342752709638235, PlantedFault.None).RunCase());

    [Theory]
    [InlineData(PlantedFault.StablePastAnOpenTransaction)]
    [InlineData(PlantedFault.AbortedIndexMissesAnEntry)]
    public void PlantedFault_IsFound(PlantedFault fault) => PlantedFaultAssert.CaughtBy(
        "a consumer sees", 50, seed => new Run(seed, fault).RunCase());

    private sealed class Run
    {
        private readonly Prng _random;
        private readonly LogWorld _world;
        private readonly PlantedFault _fault;
        private readonly List<Entry> _entries = [];
        private readonly Dictionary<long, Producer> _producers = [];
        private int _number;

        public Run(ulong seed, PlantedFault fault)
        {
            _fault = fault;
            _random = new Prng(seed);
            _world = new LogWorld(_random.Fork(), new LogOptions
            {
                SegmentBytes = _random.Between(300, 4000),
                IndexIntervalBytes = _random.Below(400),
                FileDeleteDelayMs = 100,
            });
            _world.Open(isClean: true);
        }

        public bool LosesPower { get; init; }

        /// <summary>Returns the first violation, or null.</summary>
        public string? RunCase()
        {
            int steps = _random.Between(10, 120);
            for (int i = 0; i < steps; i++)
            {
                Step();
                if (LosesPower)
                {
                    FlushOrLosePower();
                }

                if (_random.Below(4) == 0 && Check() is { } broken)
                {
                    return $"step {i}: {broken}";
                }
            }

            return Check();
        }

        private void Step()
        {
            switch (_random.Below(24))
            {
                case 0:
                    _world.Flush();
                    break;
                case 1:
                    Restart();
                    break;
                case 2:
                    Truncate();
                    break;
                case < 5:
                    Append(new Entry(-1, 0, ++_number, Ends: false), TransactionBatches.Data(_number, 1));
                    break;
                case < 16:
                    Produce(_random.Between(1, 4));
                    break;
                default:
                    End(_random.Between(1, 4), isCommit: _random.Below(2) == 0);
                    break;
            }
        }

        private void FlushOrLosePower()
        {
            _world.Wait(_random.Below(3));
            switch (_random.Below(12))
            {
                case 0:
                    long flushed = _world.Log.RecoveryPoint;
                    _world.KillMachine((CrashLoss)_random.Below(5));
                    _world.Open(isClean: false, flushed, highWatermark: _random.Below((int)flushed + 1));
                    long end = _world.Log.SetHighWatermark(long.MaxValue);
                    Assert.InRange(end, flushed, long.MaxValue);
                    Keep(_entries.Count(entry => entry.Offset < end));
                    break;
                case < 3:
                    _world.Do(() => _world.Log.SaveResumePointAsync());
                    break;
                case < 8:
                    _world.Do(() => _world.Log.FlushRecordsAsync().AsTask());
                    break;
            }
        }

        private void Produce(long id)
        {
            Producer producer = _producers.GetValueOrDefault(id) ?? (_producers[id] = new Producer());
            int count = _random.Between(1, 3);
            // Use the current time, or the producer would expire at the next start and any sequence would pass.
            byte[] batch = TransactionBatches.Data(
                ++_number, count, id, producer.Epoch, producer.Sequence, timestampMs: _world.NowMs);
            Append(new Entry(id, count - 1, _number, Ends: false), batch);
            producer.Sequence += count;
        }

        private void End(long id, bool isCommit)
        {
            Producer producer = _producers.GetValueOrDefault(id) ?? (_producers[id] = new Producer());
            Append(
                new Entry(id, 0, 0, Ends: true, isCommit),
                TransactionBatches.Marker(id, producer.Epoch, isCommit, coordinatorEpoch: 0, _world.NowMs));
        }

        private void Append(Entry entry, byte[] batch)
        {
            LogAppendResult result = default;
            _world.Do(() => result = _world.Log.AppendAsLeader(
                batch, 0, entry.Ends ? AppendOrigin.Coordinator : AppendOrigin.Client));
            Assert.Equal(ErrorCode.None, result.Error);
            _entries.Add(entry with { Offset = result.BaseOffset });
            _world.Do(() => _world.Log.SetHighWatermark(_world.Log.LogEndOffset));
        }

        private void Restart()
        {
            long recoveryPoint = _world.Log.RecoveryPoint;
            long end = _world.Log.LogEndOffset;
            bool isClean = _random.Below(2) == 0;
            if (isClean)
            {
                _world.Close();
            }
            else
            {
                _world.KillProcess();
            }

            _world.Open(isClean, isClean ? end : recoveryPoint, highWatermark: end);
            _world.Do(() => _world.Log.SetHighWatermark(end));
            Assert.Equal(end, _world.Log.LogEndOffset);
        }

        /// <summary>Truncates as after a leader change. Producers continue in a new epoch.</summary>
        private void Truncate()
        {
            if (_entries.Count == 0)
            {
                return;
            }

            int kept = Math.Max(0, _entries.Count - _random.Between(1, 6));
            long offset = _entries[kept].Offset;
            _world.Do(() => _world.Log.TruncateTo(offset));
            Assert.Equal(offset, _world.Log.LogEndOffset);
            Keep(kept);
        }

        private void Keep(int kept)
        {
            _entries.RemoveRange(kept, _entries.Count - kept);
            foreach (Producer producer in _producers.Values)
            {
                producer.Epoch++;
                producer.Sequence = 0;
            }
        }

        private string? Check()
        {
            (List<(long Offset, int Number)> expected, long stable) = Expected();
            if (_fault == PlantedFault.None && _world.Log.LastStableOffset != stable)
            {
                return $"the last stable offset is {_world.Log.LastStableOffset}, not {stable}";
            }

            if (_world.Log.LastStableOffset > _world.Log.HighWatermark)
            {
                return $"the last stable offset {_world.Log.LastStableOffset} is beyond the high watermark";
            }

            for (int i = 0; i < 4; i++)
            {
                long start = i == 0 ? 0 : _random.Below((int)_world.Log.LogEndOffset + 1);
                int maxBytes = _random.Below(2) == 0 ? _random.Between(1, 600) : int.MaxValue;
                List<(long Offset, int Number)> seen = Read(start, maxBytes);
                if (!seen.SequenceEqual(expected.Where(record => record.Offset >= start)))
                {
                    return $"from {start} a consumer sees {string.Join(' ', seen)}, not {string.Join(' ', expected)}";
                }
            }

            return null;
        }

        private List<(long Offset, int Number)> Read(long start, int maxBytes) => CommittedReader.Read(
            _world.Log, start, maxBytes,
            static record => (record.Offset, BinaryPrimitives.ReadInt32BigEndian(record.Value)),
            _fault == PlantedFault.StablePastAnOpenTransaction
                ? _world.Log.HighWatermark
                : _world.Log.LastStableOffset,
            aborted => _fault == PlantedFault.AbortedIndexMissesAnEntry ? [.. aborted.SkipLast(1)] : aborted);

        /// <summary>Computes the expected result by scanning all markers.</summary>
        private (List<(long Offset, int Number)> Seen, long Stable) Expected()
        {
            Dictionary<long, List<Entry>> open = [];
            HashSet<Entry> hidden = [];
            foreach (Entry entry in _entries.Where(static entry => entry.Producer >= 0))
            {
                if (!entry.Ends)
                {
                    if (!open.TryGetValue(entry.Producer, out List<Entry>? mine))
                    {
                        open[entry.Producer] = mine = [];
                    }

                    mine.Add(entry);
                }
                else if (open.Remove(entry.Producer, out List<Entry>? ended) && !entry.IsCommit)
                {
                    hidden.UnionWith(ended);
                }
            }

            long stable = open.Values.Select(static entries => entries[0].Offset)
                .Append(_world.Log.LogEndOffset).Min();
            List<(long Offset, int Number)> seen = [];
            foreach (Entry entry in _entries)
            {
                if (!entry.Ends && !hidden.Contains(entry) && entry.Offset < stable)
                {
                    for (int i = 0; i <= entry.LastDelta; i++)
                    {
                        seen.Add((entry.Offset + i, entry.Number));
                    }
                }
            }

            return (seen, stable);
        }

        private sealed class Producer
        {
            public short Epoch { get; set; }

            public int Sequence { get; set; }
        }

        private sealed record Entry(
            long Producer, int LastDelta, int Number, bool Ends, bool IsCommit = false, long Offset = -1);
    }
}
