using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health check for brokers that hold 80 % or more of the partitions that their
/// <see cref="PartitionLimit"/> allows.</summary>
internal static class CapacityHealth
{
    private const double WarningRatio = 0.8;

    public static IEnumerable<HealthReason> Reasons(MetadataImage image)
    {
        (int Id, string Text)[] full =
        [
            .. from broker in image.Cluster.Brokers.Values
               let held = image.Topics.ReplicasOn(broker.Id)
               let limit = PartitionLimit.Of(broker)
               where held >= WarningRatio * limit
               select (broker.Id, $"Broker {broker.Id} has {held} partitions, and its limit is {limit}."),
        ];
        if (full.Length > 0)
        {
            yield return HealthCodes.NearPartitionLimit.Finding(
                $"There is little or no capacity for new partitions on {Amounts.Of(full.Length, "broker")}",
                [.. full.Select(one => $"{one.Id}")]) with
            {
                Details = [.. full.Select(one => one.Text), PartitionLimit.Remedy],
            };
        }
    }
}
