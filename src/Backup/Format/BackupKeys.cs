using System.Globalization;
using System.Text.RegularExpressions;

namespace KRaftSharp.Backup.Format;

/// <summary>The names of a backup's files in its store.</summary>
/// <remarks>Restore point 8 is <c>points/0000000008.point</c>. The run that wrote it has the name <c>0000000008-</c>
/// with 16 random digits, and keeps its files in a folder of that name under <c>data/</c>. No name contains a topic or
/// other text from the cluster, so none can lead out of the backup. See docs/internals/backup-format.md.</remarks>
internal static partial class BackupKeys
{
    public const string Points = "points/";
    public const string Data = "data/";

    public static string Point(int number) => $"{Points}{number:D10}.point";

    public static string Summary(int number) => $"{Points}{number:D10}.summary";

    /// <summary>The mark of a prune that has not finished. The points up to this number are removed.</summary>
    public static string Pruned(int number) => $"{Points}{number:D10}.pruned";

    public static string Run(int number, ulong id) => $"{number:D10}-{id:x16}";

    /// <summary>The prefix of the files of all runs with one number.</summary>
    public static string RunsOf(int number) => $"{Data}{number:D10}-";

    public static string FolderOf(string run) => $"{Data}{run}/";

    public static string Batches(string run, int number) => $"{FolderOf(run)}{number:D8}.batches";

    public static string Index(string run, string checksum) => $"{FolderOf(run)}{checksum[..16]}.index";

    /// <summary>The file that names the process of a run in progress.</summary>
    public static string Started(string run) => $"{FolderOf(run)}started";

    /// <summary>The file that decides if a run writes its point or a prune removes its files.</summary>
    public static string Claim(string run) => $"{FolderOf(run)}claim";

    /// <summary>Returns the number of the point that a run has written or wants to write.</summary>
    public static int NumberOf(string run) => int.Parse(run.AsSpan(0, 10), CultureInfo.InvariantCulture);

    /// <summary>Returns the number in the key of a point, a summary or a mark; 0 for any other key.</summary>
    public static int PointOf(string key) => PointKey().IsMatch(key) ? NumberOf(key[Points.Length..]) : 0;

    /// <summary>Returns the run of a file in a run's folder; null for any other key.</summary>
    public static string? RunOf(string key) => RunKey().IsMatch(key) ? key.Split('/')[1] : null;

    /// <summary>Returns the number in the key of a data file; null for another file of the run.</summary>
    public static int? FileOf(string run, string key) =>
        int.TryParse(Path.GetFileNameWithoutExtension(key.AsSpan()), CultureInfo.InvariantCulture, out int number)
        && key == Batches(run, number)
            ? number
            : null;

    /// <summary>True for a file that only marks the state of a run or a prune (<c>started</c>, <c>claim</c> or
    /// <c>.pruned</c>), and holds no data of the backup.</summary>
    public static bool IsMark(string key) =>
        RunOf(key) is { } run ? key == Started(run) || key == Claim(run) : key == Pruned(PointOf(key));

    public static bool IsIndex(string key) => key.EndsWith(".index", StringComparison.Ordinal) && RunKey().IsMatch(key);

    [GeneratedRegex(@"\Apoints/[01][0-9]{9}\.(?:point|summary|pruned)\z")]
    private static partial Regex PointKey();

    [GeneratedRegex(@"\Adata/[01][0-9]{9}-[0-9a-f]{16}/(?:[0-9]{8,10}\.batches|[0-9a-f]{16}\.index|started|claim)\z")]
    private static partial Regex RunKey();
}
