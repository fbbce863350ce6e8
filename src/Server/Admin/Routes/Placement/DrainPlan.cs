using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Routes.Placement;

/// <summary>Picks a new broker for each replica of a drained one. Prefers a rack that the partition does not use, then
/// the broker with the fewest replicas.</summary>
internal static class DrainPlan
{
    public static IReadOnlyList<DrainMove> Of(MetadataImage image, int broker)
    {
        Dictionary<int, int> loads = image.Cluster.Brokers.Values
            .Where(other => other.Id != broker && !other.IsFenced && !other.InControlledShutdown)
            .ToDictionary(other => other.Id, _ => 0);
        foreach (PartitionRegistration partition in Partitions(image).Select(entry => entry.State))
        {
            foreach (int id in partition.Replicas.Where(loads.ContainsKey))
            {
                loads[id]++;
            }
        }

        List<DrainMove> plan = [];
        foreach ((string topic, int id, PartitionRegistration state) in Partitions(image))
        {
            if (!state.Replicas.Contains(broker))
            {
                continue;
            }

            if (state.IsReassigning)
            {
                plan.Add(new DrainMove(topic, id, state.Replicas, null, "A reassignment is already in progress"));
                continue;
            }

            HashSet<string?> racks = [.. state.Replicas.Where(other => other != broker)
                .Select(other => image.Cluster.Broker(other)?.Rack)];
            int? target = loads.Keys
                .Where(other => !state.Replicas.Contains(other))
                .OrderBy(other => racks.Contains(image.Cluster.Broker(other)?.Rack))
                .ThenBy(other => loads[other])
                .ThenBy(other => other)
                .Cast<int?>()
                .FirstOrDefault();
            if (target is { } to)
            {
                loads[to]++;
                plan.Add(new DrainMove(
                    topic, id, state.Replicas, [.. state.Replicas.Select(other => other == broker ? to : other)],
                    null));
            }
            else
            {
                plan.Add(new DrainMove(
                    topic, id, state.Replicas, null, "Every available broker already has a replica"));
            }
        }

        return plan;
    }

    private static IEnumerable<(string Topic, int Id, PartitionRegistration State)> Partitions(MetadataImage image) =>
        from topic in image.Topics.InNameOrder
        from partition in topic.Partitions
        select (topic.Name, partition.Key, partition.Value);
}
