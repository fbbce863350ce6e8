using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>The kinds of work at which a <see cref="FaultSweep"/> can inject a fault.</summary>
internal enum StepKind
{
    Write,
    Commit,
    Transaction,

    /// <summary>Work that no broker sees, and that the application announces itself.</summary>
    Step,

    /// <summary>The first delivery of records to a member, which may keep them in a buffer.</summary>
    Read,
}

/// <summary>A request with which the application writes, commits offsets, or commits a transaction.</summary>
/// <remarks>Batches differ from run to run, so counting requests would not find the same step again. A step is
/// identified by the numbers of the records that it carries (<c>First</c> to <c>Last</c>), counted through all steps of
/// its kind.</remarks>
/// <param name="Name">Words such as "the write to results-0".</param>
/// <param name="IsOfMember">True if a group's member is at work, which can lose its partitions.</param>
internal sealed record SweepStep(StepKind Kind, long First, long Last, string Name, bool IsOfMember);

/// <summary>Numbers the steps of one run. Not thread-safe.</summary>
internal sealed class StepCounter
{
    private readonly Dictionary<StepKind, long> _counts = [];
    private readonly Dictionary<(string? Group, TopicPartition Partition), long> _offsets = [];
    private long _inTransactions;
    private bool _hasJoined;
    private bool _hasRead;

    /// <summary>Returns null if the request is no step, such as a commit that repeats the last offsets.</summary>
    public SweepStep? Count(ClientRequest request) => request.Message switch
    {
        ProduceRequest produce => Write(request, produce),
        OffsetCommitRequest commit => Commit(request, commit.MemberId, isInTransaction: false),
        TxnOffsetCommitRequest commit => Commit(request, commit.MemberId, isInTransaction: true),
        EndTxnRequest end => End(end),
        _ when request.Traffic == Traffic.Joins => Join(),
        _ => null,
    };

    public SweepStep Count(string name) => Next(StepKind.Step, 1, $"the step '{name}'")!;

    public SweepStep? Count(FetchResponse fetched)
    {
        if (_hasRead || !_hasJoined
            || !fetched.Responses.Exists(topic => topic.Partitions.Exists(data => data.Records is { Length: > 0 })))
        {
            return null;
        }

        // A first delivery that follows a write is no step, because the reader may be the test itself, checking that
        // write.
        _hasRead = true;
        return _counts.ContainsKey(StepKind.Write) ? null : Next(StepKind.Read, 1, "the first delivery of records");
    }

    private static long RecordsIn(ProduceRequest.PartitionProduceData data) =>
        data.Records is { } bytes && RecordBatchView.TryParse(bytes.Span, out RecordBatchView batch)
            ? batch.RecordCount
            : 0;

    private SweepStep? Join()
    {
        _hasJoined = true;
        return null;
    }

    private SweepStep? Write(ClientRequest request, ProduceRequest produce)
    {
        long records = produce.TopicData.Sum(topic => topic.PartitionData.Sum(RecordsIn));
        _inTransactions += produce.TransactionalId is null ? 0 : records;
        return Next(StepKind.Write, records, $"the write to {string.Join(", ", request.Partitions)}");
    }

    private SweepStep? Commit(ClientRequest request, string member, bool isInTransaction)
    {
        long records = 0;
        foreach ((TopicPartition partition, long offset) in request.Offsets)
        {
            // After a redelivery, an offset goes back.
            long before = _offsets.GetValueOrDefault((request.Group, partition));
            records += offset < before ? 1 : offset - before;
            _offsets[(request.Group, partition)] = offset;
        }

        _inTransactions += isInTransaction ? records : 0;
        string offsets = string.Join(", ", request.Offsets.Select(one => $"offset {one.Offset} of {one.Partition}"));
        return Next(StepKind.Commit, records, $"the commit of group {request.Group} ({offsets})") is { } step
            ? step with { IsOfMember = member.Length > 0 }
            : null;
    }

    private SweepStep? End(EndTxnRequest end)
    {
        (long records, _inTransactions) = (Math.Max(_inTransactions, 1), 0);
        return end.Committed
            ? Next(StepKind.Transaction, records, $"the commit of transaction {end.TransactionalId}")
            : null;
    }

    private SweepStep? Next(StepKind kind, long records, string name)
    {
        long before = _counts.GetValueOrDefault(kind);
        _counts[kind] = before + records;
        return records > 0 ? new SweepStep(kind, before + 1, before + records, name, _hasRead) : null;
    }
}
