using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Backups;

/// <summary>Warns the user of a backup about records that the cluster knows to have lost. A log that has lost its end
/// just looks shorter to a reader, so this asks the cluster's health.</summary>
internal static class KnownLosses
{
    public static async Task WarnAsync(ToolContext context, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.Admin(warns: false);
        try
        {
            using var health = JsonDocument.Parse(
                await admin.Cluster.DescribeHealthAsync(cancellation) ?? """{"reasons":[]}"""u8.ToArray());
            foreach (JsonElement reason in health.RootElement.GetProperty("reasons").EnumerateArray())
            {
                // "records-cut" means that a replica has truncated committed records. "damaged-logs" is Red only if the
                // corruption has cost records. "replicas-lost" also names partitions that never had a record.
                string? verb = (reason.GetProperty("code").GetString(), reason.GetProperty("status").GetString()) switch
                {
                    ("records-cut", _) or ("damaged-logs", "Red") => "has",
                    ("replicas-lost", _) => "can have",
                    _ => null,
                };
                if (verb is not null)
                {
                    context.Warn(
                        $"the cluster {verb} lost records, which no new restore point has; keep the older ones");
                    foreach (JsonElement detail in reason.GetProperty("details").EnumerateArray())
                    {
                        context.Warn(detail.GetString()!);
                    }
                }
            }
        }
        catch (KafkaException)
        {
            // The user who runs a backup may lack the permission to read the health, and the backup must not fail for
            // that.
        }
    }
}
