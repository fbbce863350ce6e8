using KRaftSharp.Backup.Format;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Backup.Restoring;

/// <summary>The wanted topics are only in earlier restore points than the chosen one.</summary>
/// <param name="timeMs">The time of the last point that has one of them.</param>
internal sealed class DeletedTopicException(string pattern, long timeMs) : BackupException(
    $"no topic of the restore point matches '{pattern}', but one of an earlier restore point does",
    $"restore it with --until {PointTime.TextOf(timeMs)}")
{
    public string Until => PointTime.TextOf(timeMs);
}
