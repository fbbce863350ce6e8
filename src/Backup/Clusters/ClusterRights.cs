using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Moves ACLs and quotas between a cluster and their form in a backup.</summary>
internal static class ClusterRights
{
    // A controller takes up to 10,000 records for one request.
    private const int MaxChanges = 5000;

    /// <summary>Returns none for a cluster without an authorizer.</summary>
    public static async Task<SavedAcl[]> ReadAclsAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        try
        {
            return
            [
                .. (await admin.Acls.DescribeAsync(new AclFilter(), cancellation)).Select(acl => new SavedAcl(
                    (int)acl.ResourceType, acl.ResourceName, (int)acl.PatternType, acl.Principal, acl.Host,
                    (int)acl.Operation, (int)acl.Permission)),
            ];
        }
        catch (KafkaException error) when (error.Code == ErrorCode.SecurityDisabled)
        {
            return [];
        }
    }

    public static async Task<SavedQuota[]> ReadQuotasAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        List<SavedQuota> saved = [];
        foreach ((QuotaEntity entity, var values) in await admin.Quotas.DescribeAsync(cancellation: cancellation))
        {
            saved.AddRange(values.Keys.Select(key => new SavedQuota(new(entity.Parts), key, values[key])));
        }

        return [.. saved];
    }

    /// <summary>Adds to the ACLs and quotas of a cluster, and removes none.</summary>
    public static async Task AddAsync(
        KafkaAdmin admin, AclBinding[] acls, SavedQuota[] quotas, CancellationToken cancellation)
    {
        foreach (SavedQuota[] some in quotas.Chunk(MaxChanges))
        {
            (await admin.Quotas.AlterAsync(
                some.GroupBy(quota => new QuotaEntity(quota.Entity)).ToDictionary(
                    entity => entity.Key,
                    IReadOnlyDictionary<string, double?> (entity) => entity.DistinctBy(quota => quota.Key)
                        .ToDictionary(quota => quota.Key, quota => (double?)quota.Value)),
                cancellation: cancellation)).ThrowIfAnyFailed();
        }

        // The ACLs of the cluster resource come last, because they can take away this user's right to add more. Among
        // the others the DENYs come first, so that nobody is allowed too much in between.
        foreach (AclBinding[] some in acls
            .OrderBy(acl => (acl.ResourceType == AclResourceType.Cluster, acl.Permission != AclPermission.Deny))
            .Chunk(MaxChanges))
        {
            (await admin.Acls.CreateAsync(some, cancellation)).ThrowIfAnyFailed();
        }
    }
}
