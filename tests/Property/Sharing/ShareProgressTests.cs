using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Sharing;

/// <summary>Progress of a share partition whose records also end without an acknowledgement: by transactions that are
/// larger than the window, by compaction, by retention, and by a failed write at the delivery limit.</summary>
public sealed class ShareProgressTests
{
    [Property(MaxTest = 1000)]
    public void SharePartition_WhenTheFaultsEnd_DeliversEachCommittedRecord(DoNotSize<ulong> seed) =>
        new Story(new Prng(seed.Item)).Run();

    private sealed class Story(Prng random)
    {
        private const int LockMs = 100;

        private readonly ShareLimits _limits = new(2, random.Between(4, 20), LockMs, true, HasDeadLetters: false);
        private readonly List<LogBatch> _log = [];
        private readonly HashSet<LogBatch> _aborted = [];
        private readonly HashSet<long> _delivered = [];
        private SharePartitionState _state = new(new InFlightRecords(0));
        private (long Start, IReadOnlyList<StateBatch> Batches) _stored = (0, []);
        private long _logStart;
        private long _logEnd;
        private long _nowMs;

        public void Run()
        {
            while (_logEnd < 150)
            {
                AppendTransaction(random.Between(1, 12), isAborted: random.Below(3) == 0);
            }

            for (int steps = random.Below(60); steps > 0; steps--)
            {
                Disturb();
            }

            ExpireLocks();
            for (int round = 0; round < _logEnd; round++)
            {
                Acknowledge(Fetch(), AcknowledgeType.Accept, isWritten: true);
            }

            Assert.Empty(OffsetsOf(_log.Except(_aborted)).Except(_delivered));
            Assert.Empty(OffsetsOf(_aborted).Intersect(_delivered));
            Assert.Equal(_logEnd, _state.StartOffset);
        }

        private static IEnumerable<long> OffsetsOf(IEnumerable<LogBatch> batches) =>
            batches.SelectMany(batch => Enumerable.Sequence(batch.BaseOffset, batch.LastOffset, 1));

        private void AppendTransaction(int batches, bool isAborted)
        {
            for (; batches > 0; batches--)
            {
                _log.Add(new LogBatch(_logEnd, _logEnd + random.Below(8)));
                _logEnd = _log[^1].LastOffset + 1;
                if (isAborted)
                {
                    _aborted.Add(_log[^1]);
                }
            }
        }

        private void Disturb()
        {
            long near = Math.Min(_state.StartOffset + random.Below(20), _log[^1].BaseOffset);
            switch (random.Below(12))
            {
                case 0:
                    _log.RemoveAll(batch => batch.LastOffset < near && random.Below(3) > 0);
                    break;
                case 1:
                    _log.RemoveAll(batch => batch.LastOffset < near);
                    _logStart = _log[0].BaseOffset;
                    break;
                case 2:
                    _state = new SharePartitionState(InFlightRecords.Load(_stored.Start, _stored.Batches)!);
                    break;
                case 3:
                    ExpireLocks();
                    break;
                case < 7:
                    Fetch();
                    break;
                default:
                    AcknowledgeType type = random.Below(2) == 0 ? AcknowledgeType.Accept : AcknowledgeType.Release;
                    Acknowledge(Fetch(), type, isWritten: random.Below(3) > 0);
                    break;
            }
        }

        private IReadOnlyList<AcquiredRange> Fetch()
        {
            long from = _state.NextOffset;
            if (!_state.MayAcquire(_limits))
            {
                return [];
            }

            if (from < _logStart)
            {
                _state.Records.MoveStart(_logStart);
                return [];
            }

            LogBatch[] read = [.. _log.Where(batch => batch.LastOffset >= from).Take(random.Between(1, 8))];
            AcquireRequest request = new("m", 8, random.Between(1, 20), random.Below(3) == 0, from, read);
            IReadOnlyList<AcquiredRange> given = _state.Acquire(_limits, request, _nowMs);
            given = given.Count == 0 ? given : _state.WithoutAborted(given, [.. read.Where(_aborted.Contains)]);
            _delivered.UnionWith(OffsetsOf(read)
                .Where(offset => given.Any(range => range.FirstOffset <= offset && offset <= range.LastOffset)));
            return given;
        }

        private void Acknowledge(IReadOnlyList<AcquiredRange> given, AcknowledgeType type, bool isWritten)
        {
            DeliveryTransition transition = new();
            Acknowledgement[] acks =
                [.. given.Select(range => new Acknowledgement(range.FirstOffset, range.LastOffset, [(sbyte)type]))];
            Assert.Null(_state.Acknowledge("m", acks, _limits, _nowMs, transition));
            if (transition.IsEmpty)
            {
                return;
            }

            if (isWritten)
            {
                Store(transition.Batches);
                _state.Commit(transition);
            }
            else
            {
                _state.RollBack(transition, _limits, _nowMs += LockMs);
            }
        }

        private void ExpireLocks()
        {
            if (_state.Expire(_limits, _nowMs += LockMs) is { Count: > 0 } changed)
            {
                Store(changed);
                _state.Records.Advance();
            }
        }

        private void Store(IReadOnlyList<StateBatch> batches) =>
            _stored = (_state.StartOffset, StateBatches.Merge(_stored.Batches, batches, _state.StartOffset));
    }
}
