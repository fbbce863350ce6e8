using System.Globalization;
using System.Text;
using KRaftSharp.Chaos.Faults;

namespace KRaftSharp.Chaos.Report;

/// <summary>The stops and leader changes of each partition, and their sums for each fault. Thread-safe.</summary>
internal sealed class Disruptions(Func<long> nowMs)
{
    // Shorter pauses are the normal gaps between records.
    private const int MinStopMs = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, long> _acknowledgedAtMs = [];
    private readonly Dictionary<int, int> _leaderEpochs = [];
    private readonly List<(long AtMs, long Ms, int Partition)> _stops = [];
    private readonly List<(long AtMs, int Count)> _changes = [];

    /// <summary>Notes a record that any producer had acknowledged.</summary>
    public void OnAcknowledged(int partition)
    {
        lock (_lock)
        {
            long now = nowMs();
            if (_acknowledgedAtMs.TryGetValue(partition, out long last) && now - last >= MinStopMs)
            {
                _stops.Add((now, now - last, partition));
            }

            _acknowledgedAtMs[partition] = now;
        }
    }

    /// <summary>Notes a leader epoch. It counts changes between two samples too, and those to no leader.</summary>
    public void OnLeaderEpoch(int partition, int epoch)
    {
        lock (_lock)
        {
            int known = _leaderEpochs.GetValueOrDefault(partition, epoch);
            if (epoch > known)
            {
                _changes.Add((nowMs(), epoch - known));
            }

            _leaderEpochs[partition] = Math.Max(known, epoch);
        }
    }

    /// <summary>Writes the totals, then a line for each fault with what ended between its start and the next one's.
    /// </summary>
    public void Describe(StringBuilder text, IEnumerable<FaultRecord> faults)
    {
        lock (_lock)
        {
            text.AppendLine("longest stop of a partition: " + LongestStop(0, long.MaxValue));
            text.AppendLine(CultureInfo.InvariantCulture, $"leader changes: {Changes(0, long.MaxValue)}");
            FaultRecord[] inOrder = [.. faults.OrderBy(fault => fault.FromMs)];
            foreach (FaultRecord fault in inOrder)
            {
                // Faults that overlap share their figures.
                long untilMs = Array.Find(inOrder, later => later.FromMs > fault.ToMs)?.FromMs ?? long.MaxValue;
                text.AppendLine(CultureInfo.InvariantCulture,
                    $"  {fault.FromMs / 1000.0,6:F1} s  {fault.What} for {(fault.ToMs - fault.FromMs) / 1000.0:F1} s: "
                    + $"stop {LongestStop(fault.FromMs, untilMs)}, leader changes {Changes(fault.FromMs, untilMs)}");
            }
        }
    }

    private int Changes(long fromMs, long untilMs) =>
        _changes.Where(change => change.AtMs >= fromMs && change.AtMs < untilMs).Sum(change => change.Count);

    private string LongestStop(long fromMs, long untilMs) =>
        _stops.Where(stop => stop.AtMs >= fromMs && stop.AtMs < untilMs).OrderBy(stop => stop.Ms).ToArray()
            is [.., var longest]
            ? $"{longest.Ms} ms (partition {longest.Partition})"
            : $"below {MinStopMs} ms";
}
