using System.Buffers.Binary;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>Keeps two files beside the metadata log. One has the identity of the node's history (<c>QuorumHistory</c>),
/// because retention deletes the first batch, from which that identity comes. The other has the highest offset that the
/// node has seen committed. See docs/internals/histories.md.</summary>
/// <remarks>A log without a committed record has no history yet, because the next leader may replace all of it.
/// </remarks>
internal sealed class HistoryFiles(IStorage storage, string directory) : IDisposable
{
    private const string CommittedName = "kraftsharp-commit-point";
    private const int ChecksumAt = 8;
    private const int CrcAt = 16;
    private const int Size = 20;

    private readonly string _path = $"{directory}/kraftsharp-history";
    private readonly FlushPointFile _committed = new(storage, directory, CommittedName);
    private QuorumHistory? _offered;

    public QuorumHistory? History { get; private set; }

    /// <inheritdoc cref="IRaftLogView.KnownCommitted"/>
    public long Committed => _committed.Point.EndOffset;

    /// <param name="derived">The history as far as the log shows it.</param>
    public void Load(long snapshotEnd, long logEnd, QuorumHistory? derived)
    {
        // Earlier releases and Apache Kafka do not store the committed offset. Without the file, the first record
        // counts as committed, so that a log which they have written has a history.
        long? stored = FlushPointFile.Read(storage, directory, CommittedName)?.Point.EndOffset;
        long committed = Math.Min(Math.Max(stored ?? 1, snapshotEnd), logEnd);
        _committed.Set(new LogPoint(0, committed));
        History = Read();
        if (committed > 0)
        {
            Store(derived is { Checksum: not null } ? derived : History ?? derived);
        }
        else if (History is not null)
        {
            History = null;
            storage.Delete(_path);
        }
    }

    /// <summary>Notes the leader's history. At the next commit, this node takes it over if its own log lacks the first
    /// batch.</summary>
    public void Offer(QuorumHistory? history) => _offered = history;

    /// <param name="derive">Returns the history as far as the log shows it.</param>
    public void OnCommitted(long endOffset, Func<QuorumHistory?> derive)
    {
        if (Committed == 0)
        {
            _committed.Set(new LogPoint(0, endOffset));
        }
        else if (endOffset > Committed)
        {
            _committed.Raise(new LogPoint(0, endOffset));
        }

        if (History is not { Checksum: not null })
        {
            QuorumHistory? own = History ?? derive();
            Store(_offered is { } offered ? own?.RefinedBy(offered) ?? offered : own);
        }
    }

    public void OnTruncated(long endOffset)
    {
        if (endOffset < Committed)
        {
            _committed.Set(new LogPoint(0, endOffset));
        }
    }

    public void Dispose() => _committed.Dispose();

    private QuorumHistory? Read()
    {
        ReadOnlySpan<byte> bytes = storage.FileExists(_path) ? storage.ReadAllBytes(_path) : [];
        if (bytes.Length != Size
            || BinaryPrimitives.ReadUInt32BigEndian(bytes[CrcAt..]) != Crc32C.Compute(bytes[..CrcAt]))
        {
            return null;
        }

        long checksum = BinaryPrimitives.ReadInt64BigEndian(bytes[ChecksumAt..]);
        return new QuorumHistory(BinaryPrimitives.ReadInt64BigEndian(bytes), checksum < 0 ? null : (uint)checksum);
    }

    private void Store(QuorumHistory? history)
    {
        if (history is { } known && known != History)
        {
            Span<byte> bytes = stackalloc byte[Size];
            BinaryPrimitives.WriteInt64BigEndian(bytes, known.FoundedMs);
            BinaryPrimitives.WriteInt64BigEndian(bytes[ChecksumAt..], known.Checksum ?? -1L);
            BinaryPrimitives.WriteUInt32BigEndian(bytes[CrcAt..], Crc32C.Compute(bytes[..CrcAt]));
            storage.WriteAtomically(_path, bytes);
            History = known;
        }
    }
}
