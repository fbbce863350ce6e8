using KRaftSharp.Backup.Format;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;

namespace KRaftSharp.Backup.Creating;

/// <summary>Keeps a new cluster from continuing the backup of a lost one. A cluster that has lost all its volumes can
/// return empty, with the same id and addresses. Its next point would become the default of a restore, and a prune
/// would later remove the points that have the lost records.</summary>
/// <param name="previous">The newest point of the backup.</param>
/// <param name="takesOver">True if the user has said that this cluster replaces the one of that point.</param>
internal sealed class ClusterContinuity(BackupPoint previous, string store, bool takesOver)
{
    private IEnumerable<string> SavedIds => previous.Topics.Select(topic => topic.Id).Append(previous.OffsetsTopicId)
        .OfType<string>().Where(id => id != Uuid.Zero.ToString());

    /// <exception cref="BackupException">The point is from another cluster.</exception>
    public void Check(SourceIdentity cluster)
    {
        if (previous.Summary.ClusterId != cluster.ClusterId)
        {
            throw new BackupException(
                $"{store} is a backup of the cluster {previous.Summary.ClusterId}, and this is the cluster "
                + cluster.ClusterId, "give each cluster its own directory or prefix");
        }

        if (!takesOver && IsSame(cluster) == false)
        {
            throw new BackupException(
                $"{store} is a backup of another cluster with the same id: this cluster was bootstrapped separately, "
                + $"as happens after the loss of all volumes. The newest restore point is still that of {SavedAt()}",
                "if that cluster is lost, stop the clients and the prune job, and run 'kraftsharp restore URL'. After "
                + "the restore, add --take-over once to continue this backup. Otherwise give each cluster its own "
                + "directory or prefix");
        }
    }

    /// <summary>Warns if a new cluster cannot be told from one in which all saved topics were deleted, or if
    /// it takes over, because the user may not have restored everything.</summary>
    public void WarnIfInDoubt(SourceIdentity cluster, Action<string> warn)
    {
        if (takesOver && IsSame(cluster) == false)
        {
            warn("a new cluster takes this backup over, so a restore now gets only its records. To get those of the "
                + $"lost cluster, restore with --until {SavedAt()}, before a prune removes that point");
        }
        else if (!takesOver && IsSame(cluster) is null && SavedIds.Any())
        {
            warn("all topics of the previous restore point are gone or were created again. If this is a new cluster "
                + $"with the id of a lost one, stop the prune job, and restore with --until {SavedAt()}");
        }
    }

    private string SavedAt() => PointTime.TextOf(previous.Time);

    /// <summary>Returns true if this is the cluster of the previous point, false if it is another one, and null if
    /// there is no evidence either way.</summary>
    private bool? IsSame(SourceIdentity cluster) => (previous.FoundedMs, cluster.FoundedMs) switch
    {
        // One shared topic id proves the same cluster, because ids are random, and neither a restore nor a mirror
        // copies them.
        _ when SavedIds.Intersect(cluster.TopicIds).Any() => true,
        ({ } saved, { } founded) => saved == founded,

        // A point of an earlier release does not have the time of the bootstrap. But a cluster that was bootstrapped
        // after the point was made cannot be the cluster of that point.
        (null, { } founded) when founded > previous.Time => false,

        // Apache Kafka does not tell the time of its bootstrap. But its offsets topic outlasts the deletion of all
        // ordinary topics, so a cluster without the saved one is a new cluster.
        _ when previous.OffsetsTopicId is not null => false,

        // A cluster that has neither a topic nor an address in common with the point is another one too.
        _ when SavedIds.Any() && previous.IsFromOtherBrokers(cluster.Brokers) => false,
        _ => null,
    };
}
