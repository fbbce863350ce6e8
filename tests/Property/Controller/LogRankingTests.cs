using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;

namespace KRaftSharp.Tests.Property.Controller;

/// <summary>The choice of the best log, after any history of three replicas with min.insync.replicas=2.</summary>
public sealed class LogRankingTests
{
    private const int Histories = 20_000;

    [Fact]
    public void Best_AfterAnyHistoryAndAnyLostTails_HoldsWhatIsLeftOfTheCommittedLog() =>
        Assert.Empty(Failures(LogRanking.Best).Take(1));

    [Fact]
    public void LatestEpochAlone_AfterSomeHistory_LosesACommittedRecord() =>
        Assert.NotEmpty(Failures((logs, _) => logs.MaxBy(log => (log.LastEpoch, log.EndOffset))).Take(1));

    [Fact]
    public void Best_RetentionHasEmptiedTheMember_DoesNotGoBackToAStaleLog()
    {
        ReplicaLog stale = new(0, 0, 500, 500, false, [new EpochEntry(3, 0)]);
        ReplicaLog emptied = new(1, 1000, 1000, 1000, false, []);

        Assert.Same(emptied, LogRanking.Best([stale, emptied], [1]));
        Assert.Same(emptied, LogRanking.Best([stale, emptied], []));
    }

    [Theory]
    [InlineData(500, 1)]
    [InlineData(499, 0)]
    public void Best_OneLogHasAHole_ItWinsOnlyIfItIsLonger(long wholeEnd, int best)
    {
        ReplicaLog damaged = new(0, 0, 500, 400, false, [new EpochEntry(3, 0)], IsDamaged: true);
        ReplicaLog whole = damaged with { BrokerId = 1, EndOffset = wholeEnd, IsDamaged = false };

        Assert.Equal(best, LogRanking.Best([damaged, whole], [0, 1])!.BrokerId);
    }

    [Theory]
    [InlineData(500, false, 1)]
    [InlineData(500, true, 0)]
    [InlineData(510, false, 0)]
    public void Best_LaterEpochEndsBeforeAnotherStart_WinsOnlyIfItWasInSyncOrCommitted(
        long highWatermark, bool isMember, int best)
    {
        ReplicaLog later = new(0, 0, 510, highWatermark, false, [new EpochEntry(3, 0), new EpochEntry(5, 500)]);
        ReplicaLog trimmed = new(1, 1000, 1200, 1000, false, [new EpochEntry(3, 1000)]);

        Assert.Equal(best, LogRanking.Best([later, trimmed], isMember ? [0] : [])!.BrokerId);
    }

    private static IEnumerable<string> Failures(Func<ReplicaLog[], int[], ReplicaLog?> choose)
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), Histories))
        {
            Prng random = new((ulong)seed);
            Replicas replicas = new();
            for (int step = random.Between(5, 30); step > 0; step--)
            {
                replicas.Step(random);
            }

            ReplicaLog[] logs = [.. Enumerable.Range(0, 3).Select(id => replicas.Crash(id, random))];
            int best = choose(logs, [.. replicas.Members])!.BrokerId;
            if (replicas.CommittedIn(best) < Enumerable.Range(0, 3).Max(replicas.CommittedIn))
            {
                yield return $"seed {seed}: replica {best} of {replicas}";
            }
        }
    }

    /// <summary>A model of Kafka's replication. A record is its leader epoch.</summary>
    private sealed class Replicas
    {
        private readonly List<int>[] _logs = [[], [], []];
        private readonly int[] _highWatermarks = new int[3];
        private readonly HashSet<int> _isr = [0, 1, 2];
        private List<int> _committed = [];
        private int _leader;
        private int _epoch;

        /// <summary>The ISR and the ELR.</summary>
        public HashSet<int> Members { get; private set; } = [0, 1, 2];

        public void Step(Prng random)
        {
            int id = random.Below(3);
            switch (random.Below(4))
            {
                case 0:
                    _logs[_leader].Add(_epoch);
                    break;
                case 1 when id != _leader:
                    CatchUp(id);
                    break;
                case 2 when id != _leader && Members.Contains(id):
                    _isr.Add(id);
                    Remove(_leader);
                    (_leader, _epoch) = (id, _epoch + 1);
                    break;
                case 3 when id != _leader:
                    Remove(id);
                    break;
            }
        }

        /// <summary>Loses some of the log's end, and of its checkpointed high watermark.</summary>
        public ReplicaLog Crash(int id, Prng random)
        {
            List<int> log = _logs[id];
            int lost = random.Below(3) == 0 ? random.Below(log.Count + 1) : 0;
            log.RemoveRange(log.Count - lost, lost);
            EpochEntry[] epochs = [.. log.Distinct().Select(epoch => new EpochEntry(epoch, log.IndexOf(epoch)))];
            int highWatermark = random.Below(Math.Min(_highWatermarks[id], log.Count) + 1);
            return new ReplicaLog(id, 0, log.Count, highWatermark, false, epochs);
        }

        public int CommittedIn(int id) =>
            _logs[id].Zip(_committed).TakeWhile(pair => pair.First == pair.Second).Count();

        public override string ToString() => string.Join(" | ", _logs.Select(log => string.Join(' ', log)))
            + $", committed {string.Join(' ', _committed)}, members {string.Join(' ', Members)}";

        private void Remove(int id)
        {
            _isr.Remove(id);
            Members = _isr.Count >= 2 ? [.. _isr] : Members;
        }

        private void CatchUp(int id)
        {
            _logs[id] = [.. _logs[_leader]];
            _isr.Add(id);
            Members = [.. _isr];
            if (_isr.All(member => _logs[member].SequenceEqual(_logs[_leader])))
            {
                _committed = [.. _logs[_leader]];
                _isr.ToList().ForEach(member => _highWatermarks[member] = _committed.Count);
            }
        }
    }
}
