using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Integrity;

/// <summary>One scan over a list of logs. It verifies each log, and compares the replicas of those that this broker
/// leads (<see cref="ReplicaAudit"/>). It works in small steps, so its owner sets the pace, and may drop it at any
/// time.</summary>
/// <param name="firstOffset">The place at which to continue in the first log.</param>
internal sealed class ScanRun(
    ScanServices services, ScanLedger ledger, TopicPartition[] partitions, long firstOffset = 0)
{
    // A step counts as at least this many bytes for the rate limit. Opening files takes time too, so the scan must not
    // run through many small logs at full speed.
    private const int MinStepBytes = 32 << 10;

    private int _index;
    private LogVerification? _log;
    private ReplicaAudit? _audit;
    private bool _auditsFirst;

    /// <summary>True for the background scan, which reads each byte once.</summary>
    public bool IsScrubbing { get; init; }

    public bool IsDone => _index == partitions.Length;

    /// <summary>The log of the next step, or null at the end.</summary>
    public TopicPartition? Partition => IsDone ? null : partitions[_index];

    public long Offset { get; private set; } = firstOffset;

    public long DoneBytes { get; private set; }

    public long TotalBytes { get; } = partitions.Sum(partition => services.Logs.Get(partition)?.SizeBytes ?? 0);

    public List<Finding> Findings { get; } = [];

    /// <summary>True if files were left out that the broker still has.</summary>
    public bool HasSkipped { get; private set; }

    /// <summary>Checks the next part of a log. Returns the bytes to count for the rate limit. The caller never
    /// continues on a partition's strand.</summary>
    public async Task<int> StepAsync()
    {
        await services.OtherThread;
        TopicPartition partition = partitions[_index];

        // A compacted log is compared first. Its comparison has to read all records anyway, and verifies them on the
        // way. Any other log is verified first, and its comparison uses the digests from that read.
        if (IsScrubbing && !_auditsFirst && _audit is null
            && services.Logs.Get(partition) is { Options.IsCompacted: true })
        {
            (_audit, _auditsFirst) = (services.Audit(partition, IsScrubbing, Note), true);
        }

        if (_audit is not null)
        {
            return await CompareAsync(_audit);
        }

        if ((_log ??= Open(partition)) is not { } check)
        {
            Findings.Add(new Finding(
                partition, FindingKind.Unverified, "the broker does not have this log, or its disk has failed"));
            HasSkipped |= services.Logs.Get(partition) is { IsClosed: false };
            NextLog();
            return MinStepBytes;
        }

        int bytes = await check.StepAsync();
        await services.OtherThread;
        ledger.AddBytes(bytes);
        (DoneBytes, Offset) = (DoneBytes + bytes, check.Offset);
        if (check.IsDone || check.Log.IsClosed || check.Log.IsOffline)
        {
            // If the log was closed before its check was done, as for a move to another disk, the next step checks it
            // again from its start. If the check has already found damage, the scan goes on to the next log, because a
            // repaired log needs no second check.
            _audit = check.IsDone && !_auditsFirst ? services.Audit(partition, IsScrubbing, Note) : null;
            (_log, Offset) = (null, 0);
            if (_audit is null && (check.IsDone || check.HasFoundDamage))
            {
                NextLog();
            }
        }

        return Math.Max(bytes, MinStepBytes);
    }

    private async Task<int> CompareAsync(ReplicaAudit audit)
    {
        int bytes = await audit.StepAsync();
        await services.OtherThread;
        DoneBytes += bytes;
        if (audit.IsDone)
        {
            _audit = null;
            _index += _auditsFirst ? 0 : 1;
        }

        return Math.Max(bytes, 1);
    }

    private void NextLog() => (_index, Offset, _auditsFirst) = (_index + 1, 0, false);

    private void Note(Finding finding)
    {
        HasSkipped |= finding.Kind == FindingKind.Unverified;
        Findings.Add(finding);

        // A finding that names a broker comes from a comparison of replicas, and is not counted in this broker's
        // ledger. The broker with the differing replica notes the damage when the comparison tells it.
        if (finding.Broker is null)
        {
            ledger.Add(finding);
        }
    }

    private LogVerification? Open(TopicPartition partition)
    {
        if (services.Find(partition) is not { Log: { IsClosed: false, IsOffline: false } } target)
        {
            return null;
        }

        if (target.Log.Damage.Count == 0)
        {
            ledger.ForgetDamage(partition);
        }

        return new LogVerification(target, Offset, Note) { IsScrubbing = IsScrubbing };
    }
}
