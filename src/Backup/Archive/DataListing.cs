using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Backup.Format;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Backup.Archive;

/// <summary>One listing of a backup's data files and indexes, for <see cref="EarlierFiles"/>.</summary>
/// <remarks>It keeps a checksum over the name, size and time of the listed files, which changes if one of them vanishes
/// or is replaced. It keeps single sizes only for the files that are to be checked, because a backup can have millions.
/// </remarks>
internal sealed class DataListing
{
    public const string EmptyChecksum = "0";

    private const int Archived = -1;

    private readonly (string End, UInt128 Sum)[] _sums;
    private readonly string _checkedPrefix;
    private readonly Dictionary<string, int> _indexes = [];
    private readonly Dictionary<string, List<(int Number, int Size)>> _runs = [];

    private DataListing(int[] points, string checkedPrefix) =>
        (_sums, _checkedPrefix) = ([.. points.Select(one => (BackupKeys.RunsOf(one), UInt128.Zero))], checkedPrefix);

    public IEnumerable<string> ReadableIndexes => _indexes.Where(one => one.Value != Archived).Select(one => one.Key);

    /// <param name="points">The numbers of the restore points for which <see cref="ChecksumBefore"/> will be called.
    /// </param>
    /// <param name="checkedPrefix">The start of the keys that are to be checked.</param>
    public static Task<DataListing> ReadAsync(
        BackupArchive archive, int[] points, string checkedPrefix, CancellationToken cancellation) => archive.FoldAsync(
        BackupKeys.Data, () => new DataListing(points, checkedPrefix), static (listing, file) => listing.Add(file),
        cancellation);

    /// <summary>Returns the checksum over the files of all runs before the restore point with this number. It becomes
    /// that point's <see cref="BackupPoint.Listing"/>.</summary>
    public string ChecksumBefore(int number) => $"{_sums.First(one => one.End == BackupKeys.RunsOf(number)).Sum:x}";

    public DamagedFileException? CheckIndex(string key) =>
        Check(key, _indexes.TryGetValue(key, out int size) ? size : null, size);

    /// <summary>Returns the data files of an index that cannot be read.</summary>
    public IEnumerable<(DataFile File, DamagedFileException Damage)> CheckFiles(IndexView view)
    {
        Dictionary<int, int?> sizes = [];
        _runs.GetValueOrDefault(BackupKeys.RunOf(view.Key)!)?.ForEach(file => sizes[file.Number] = file.Size);
        return from file in view.Index.Files
               let damage = Check(view.KeyOf(file), sizes.GetValueOrDefault(file.Number), file.Size)
               where damage is not null
               select (file, damage);
    }

    private static DamagedFileException? Check(string key, int? listed, int size) => listed switch
    {
        null => DamagedFileException.Missing(key),
        Archived => DamagedFileException.Archived(key),
        _ => listed == size ? null : DamagedFileException.Corrupt(key, "its size is wrong"),
    };

    private void Add(ObjectEntry file)
    {
        // The hashes are added, so that the order of the listing does not matter. Stores list in any order.
        string line = $"{file.Key} {file.Size} {file.WrittenAt.UtcTicks} {file.IsArchived}\n";
        UInt128 hash = BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(line)));
        foreach (ref (string End, UInt128 Sum) sum in _sums.AsSpan())
        {
            sum.Sum += string.CompareOrdinal(file.Key, sum.End) < 0 ? hash : 0;
        }

        if (!file.Key.StartsWith(_checkedPrefix, StringComparison.Ordinal) || BackupKeys.RunOf(file.Key) is not { } run)
        {
            return;
        }

        int size = file.IsArchived ? Archived : int.CreateSaturating(file.Size);
        if (BackupKeys.IsIndex(file.Key))
        {
            _indexes[file.Key] = size;
        }
        else if (BackupKeys.FileOf(run, file.Key) is { } number)
        {
            _runs.TryAdd(run, []);
            _runs[run].Add((number, size));
        }
    }
}
