using KRaftSharp.Backup.Format;
using KRaftSharp.Client;

namespace KRaftSharp.Backup.Archive;

/// <summary>A <see cref="BackupIndex"/> with the key of its file, which also tells the folder of its data files. It may
/// be filtered to the pieces that a command needs.</summary>
internal sealed record IndexView(string Key, BackupIndex Index)
{
    public IEnumerable<Piece> Pieces => Index.Files.SelectMany(file => file.Pieces);

    public string KeyOf(DataFile file) => BackupKeys.Batches(BackupKeys.RunOf(Key)!, file.Number);

    public TopicPartition PartitionOf(Piece piece) =>
        new(Index.Partitions[piece.Partition].Topic, Index.Partitions[piece.Partition].Partition);

    /// <summary>Returns a view with only the chosen pieces, and the files that have them. It calls the function once
    /// for each piece, in order, so the function may keep state.</summary>
    public IndexView Where(Func<TopicPartition, Piece, bool> keeps) => this with
    {
        Index = Index with
        {
            Files =
            [
                .. from file in Index.Files
                   let pieces = Array.FindAll(file.Pieces, piece => keeps(PartitionOf(piece), piece))
                   where pieces.Length > 0
                   select file with { Pieces = pieces },
            ],
        },
    };
}
