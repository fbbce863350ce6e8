using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Backup.Format;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Backup.Restoring;

/// <summary>The choices of a user for one restore.</summary>
/// <param name="Topics">The choice of topics, by their names in the backup.</param>
internal sealed record RestoreOptions(TopicPattern Topics)
{
    /// <summary>The time to restore, in Unix milliseconds. Null for the newest point.</summary>
    public long? Until { get; init; }

    /// <summary>The new names by the old ones.</summary>
    public IReadOnlyDictionary<string, string> Renames { get; init; } = new Dictionary<string, string>();

    public bool RestoresAcls { get; init; }

    /// <summary>True to continue although the plan names a loss.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>The known gaps of the archive, with the saved names of the topics.</summary>
    public IReadOnlyList<PlanItem> Gaps { get; init; } = [];

    /// <summary>True if the records come from the store of tiered storage, and not from a backup. That store has no
    /// earlier points and no groups, and all its records were checked when it was opened.</summary>
    public bool IsFromTier { get; init; }

    public string NameOf(string topic) => Renames.GetValueOrDefault(topic, topic);

    /// <summary>Returns a name that is the same only for runs that write the same records into the same topics.
    /// </summary>
    /// <param name="usesNext">True if the restore continues with the batches of the next point.</param>
    public string IdAt(PointSummary point, bool usesNext)
    {
        IEnumerable<string> renames = Renames.Keys.Order(StringComparer.Ordinal).Select(old => $"{old}={Renames[old]}");
        string text = $"{point.ClusterId} {point.Time} {Until} {usesNext} {string.Join(',', renames)} {Topics.Text}";
        return $"point-{point.Number}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8)}";
    }
}
