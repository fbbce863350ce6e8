using System.Text.Json.Serialization;

namespace KRaftSharp.Backup.Format;

/// <summary>The table of contents of the data files that one run of <c>backup create</c> has written. It says which
/// file has which offsets of each partition, and names the earlier index with the offsets before them. See
/// <see cref="BackupPoint"/>.</summary>
/// <param name="Files">The files, in an order that has the pieces of each partition in the order of their offsets.
/// </param>
internal sealed record BackupIndex(IndexedPartition[] Partitions, DataFile[] Files);

/// <summary>The offsets that a run has saved of a partition: from <paramref name="From"/> to before
/// <paramref name="To"/>.</summary>
/// <param name="Previous">The key of the index with the offsets before them. Null if the log started here.</param>
internal sealed record IndexedPartition(string Topic, int Partition, long From, long To, string? Previous);

/// <summary>A file with the record batches of one or more pieces.</summary>
/// <param name="Checksum">The CRC-32C of the file.</param>
internal sealed record DataFile(int Number, int Size, long Checksum, Piece[] Pieces);

/// <summary>Consecutive batches of one partition, as its broker has sent them.</summary>
/// <param name="Partition">The position in <see cref="BackupIndex.Partitions"/>.</param>
/// <param name="Position">The position in the file.</param>
/// <param name="Checksum">The CRC-32C of the piece.</param>
internal sealed record Piece(int Partition, int Position, int Size, long Checksum, PieceContents Contents)
{
    [JsonIgnore]
    public int EndPosition => Position + Size;
}

/// <summary>The offsets and timestamps of a piece, by which a restore decides whether it must read the piece.</summary>
/// <param name="From">The offset after the previous piece, or the log start.</param>
/// <param name="To">The offset after the last batch.</param>
/// <param name="MinTimestamp">The oldest timestamp in a header of a batch with records, or -1.</param>
internal sealed record PieceContents(long From, long To, long MinTimestamp, long MaxTimestamp, bool HasTransactions);
