using KRaftSharp.Backup.Archive;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;

namespace KRaftSharp.Backup.Tier;

/// <summary>The objects of one partition in the store of tiered storage.</summary>
/// <param name="IsDeleted">True if the store has a mark which says that the partition was deleted.</param>
/// <param name="IsHeld">True if the partition has a hold, which pauses the deletion of its objects.</param>
internal sealed record StoredLog(RemotePartition Partition, ObjectEntry[] Objects, bool IsHeld, bool IsDeleted)
{
    public IEnumerable<ObjectEntry> Manifests =>
        Objects.Where(entry => entry.Key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal));
}

/// <summary>The partitions of one topic that have objects.</summary>
/// <param name="Label">Its name, with its id if the store has several topics of that name.</param>
internal sealed record StoredTopic(string Label, StoredLog[] Logs)
{
    public string Name => Logs[0].Partition.Topic;

    public Uuid Id => Logs[0].Partition.TopicId;

    /// <summary>True if the label matches, or the name, which may be all that the user knows.</summary>
    public bool IsMeantBy(Func<string, bool> matches) => matches(Label) || matches(Name);
}

/// <summary>The topics in the store of tiered storage, as the names of its objects show them.</summary>
/// <param name="Owner">The id of the cluster that has claimed the store. Kafka writes none.</param>
/// <param name="Deleted">The names of the topics with partitions that only wait for their removal.</param>
internal sealed record TierContents(OwnObjects Own, string? Owner, StoredTopic[] Topics, string[] Deleted)
{
    /// <inheritdoc cref="LogSurvey.WasTakenOver"/>
    public bool WasTakenOver { get; private init; }

    /// <summary>The keys of the marks that prove deletions.</summary>
    public string[] Marks { get; private init; } = [];

    private StoredLog[] Logs { get; init; } = [];

    public static async Task<TierContents> ListAsync(BackupArchive store, string prefix, CancellationToken cancellation)
    {
        OwnObjects own = new(store.Store, prefix);
        List<ObjectEntry> entries = await store.ListAsync(prefix, cancellation);
        HashSet<string> keys = [.. entries.Select(entry => entry.Key)];
        StoredLog[] logs =
        [
            .. from entry in entries.OrderBy(entry => entry.Key, StringComparer.Ordinal)
               let partition = own.PartitionOf(entry.Key)
               where partition is { Index: < LogDescription.MaxPartitions }
               group entry by partition into log
               select new StoredLog(
                   log.Key, [.. log], keys.Contains(own.HoldOf(log.Key)), keys.Overlaps(own.DeletionsOf(log.Key))),
        ];
        return new TierContents(
            own, keys.Contains(own.ClusterIdKey) ? await own.ReadTextAsync(own.ClusterIdKey, cancellation) : null,
            TopicsOf(logs.Where(log => !log.IsDeleted)),
            [.. logs.Where(log => log.IsDeleted).Select(log => log.Partition.Topic).Distinct()])
        {
            WasTakenOver = keys.Any(key => own.TokenOf(key)?.Term > 0),
            Marks = [.. keys.Where(key => key.StartsWith(own.Deletions, StringComparison.Ordinal))],
            Logs = logs,
        };
    }

    /// <summary>Returns the contents with the deleted partitions among the <see cref="Topics"/>.</summary>
    public TierContents WithDeleted() => this with { Topics = TopicsOf(Logs) };

    private static StoredTopic[] TopicsOf(IEnumerable<StoredLog> logs)
    {
        IEnumerable<StoredTopic> topics =
            from named in logs.GroupBy(log => log.Partition.Topic)
            let byId = named.ToLookup(log => log.Partition.TopicId)
            from topic in byId
            select new StoredTopic(byId.Count == 1 ? named.Key : $"{named.Key}-{topic.Key}", [.. topic]);
        return [.. topics.OrderBy(topic => topic.Label, StringComparer.Ordinal)];
    }
}
