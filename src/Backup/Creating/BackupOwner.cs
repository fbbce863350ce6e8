using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Backup.Creating;

/// <summary>Keeps the clone of a cluster from adding restore points to the backup of its original.</summary>
/// <remarks>
/// <para>A test cluster that is started from snapshots of production's disks has all ids of production, and may have
/// its backup job too. Its point would become the newest, and a restore would then lack production's later records.
/// </para>
/// <para>A clone shows two signs: none of its brokers has an address of the previous point, and it lacks records that
/// this point has saved. Either alone is no proof, because brokers move, and an unclean election loses records. So both
/// together refuse the run, and new addresses alone give a warning. See docs/recover/backup.md.</para>
/// </remarks>
/// <param name="takesOver">True if the user has said that this cluster is the rightful one.</param>
internal sealed class BackupOwner(BackupPoint? previous, string[] brokers, bool takesOver)
{
    private bool HasOtherBrokers => previous?.IsFromOtherBrokers(brokers) == true;

    // True if these are the brokers from before the last change of addresses. If a clone has managed to add a point,
    // the original must still be able to continue its backup.
    private bool IsReturn => previous?.Change is { IsFinal: false } change && change.Brokers.Intersect(brokers).Any();

    /// <summary>Refuses to begin a backup among the objects of tiered storage.</summary>
    public static async Task RequireOwnPlaceAsync(BackupArchive archive, CancellationToken cancellation)
    {
        if (await HasTierAsync(archive, keyPrefix: "", cancellation))
        {
            throw new BackupException(
                $"{archive.Name} is the store of a cluster's tiered storage; nothing was saved",
                "give the backup its own directory or prefix, so that one mistake cannot destroy both");
        }
    }

    /// <summary>True if a cluster has claimed the place for tiered storage.</summary>
    public static async Task<bool> HasTierAsync(BackupArchive archive, string keyPrefix, CancellationToken cancellation)
    {
        try
        {
            return await archive.TryReadAllAsync(keyPrefix + OwnObjects.ClusterId, cancellation) is not null;
        }
        catch (ObjectStoreException error) when (error.Error is ObjectStoreError.NoStore or ObjectStoreError.Denied)
        {
            // A new backup's folder need not exist yet, and its user need not have the right to read other files. So
            // neither error may stop the backup.
            return false;
        }
    }

    /// <summary>Refuses a cluster that lacks saved records of a topic, if it also has other addresses.</summary>
    /// <exception cref="BackupException">The backup has records of another cluster with this id.</exception>
    public void CheckLoss(string topic, string store)
    {
        if (HasOtherBrokers && !IsReturn && !takesOver)
        {
            throw new BackupException(
                $"{store} belongs to another cluster with this id: its newest restore point is from the brokers "
                + $"{string.Join(",", previous!.Brokers!)}, and has records of topic {topic} that this cluster "
                + "lacks. No restore point was added",
                "give a clone its own backup. If this cluster replaces that one, add --take-over once");
        }
    }

    /// <summary>Returns the <see cref="BackupPoint.Change"/> of the new point, and warns if the addresses have just
    /// changed.</summary>
    public BrokerChange? FindChange(Action<string> warn)
    {
        if (!HasOtherBrokers)
        {
            return previous?.Change;
        }

        warn($"the previous restore point is from other brokers, {string.Join(",", previous!.Brokers!)}. "
            + (IsReturn
                ? "Two clusters with one id use this backup: stop the job of the clone"
                : "If that cluster still exists, this one is its clone and needs its own backup"));
        return new BrokerChange(previous.Time, previous.Brokers!, IsReturn || takesOver);
    }
}
