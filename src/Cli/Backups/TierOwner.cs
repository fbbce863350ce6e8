using KRaftSharp.Backup.Tier;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Tiering.Ownership;

namespace KRaftSharp.Cli.Backups;

/// <summary>Finds out whether a cluster owns the store of tiered storage, and makes it the owner.</summary>
/// <remarks>The owner renews a token in the store (<c>OwnerToken</c>). The token names the incarnations of the owner's
/// brokers: random ids that each broker process makes at its start. A cluster owns the store if the newest token names
/// one of its running brokers.</remarks>
internal sealed class TierOwner(StoreAddress address, IObjectStore store, TierContents contents, KafkaAdmin admin)
{
    private static readonly string[] Effects =
    [
        "a topic that the cluster lacks stays as orphaned objects, unless somebody has deleted it in this cluster: "
        + "then all its objects are deleted",
        "in the other topics, this cluster's retention runs again",
        "a segment that only the other cluster knows is deleted when the log start has passed it, or when this cluster "
        + "has uploaded its offsets in the same leader epoch. To keep such records, first run 'kraftsharp restore URL'",
        "a segment that the other cluster has deleted is reported by the health check",
    ];

    private readonly OwnerTokens _tokens = new(store, contents.Own);

    /// <summary>Fails if the store's token belongs to another cluster. A clone of a cluster lacks the topics that the
    /// original has created since, and would take their objects for orphans (strays).</summary>
    public async Task RequireAsync(CancellationToken cancellation)
    {
        if (await IncarnationsAsync(cancellation) is [_, ..] own
            && (await _tokens.ListAsync(cancellation)).Newest is { } token && !token.Incarnations.Intersect(own).Any())
        {
            throw new ToolException(
                $"this cluster does not own {store.Name} at present",
                "after a start, wait some minutes; if the health check reports remote-store-foreign, see "
                + "'kraftsharp tier take-over URL'");
        }
    }

    /// <param name="strays">The partitions in the store that the cluster lacks, or whose retention is paused (a
    /// hold).</param>
    public async Task TakeOverAsync(
        ToolContext context, BackupSession session, StrayTopic[] strays, Confirmation confirmation, bool executes,
        CancellationToken cancellation)
    {
        if (await IncarnationsAsync(cancellation) is not [_, ..] own)
        {
            throw new ToolException(
                "no broker of this cluster keeps a token in a store",
                "the brokers need remote.log.storage.system.enable=true");
        }

        TokenListing listing = await _tokens.ListAsync(cancellation);
        if (listing.Newest?.Incarnations.Intersect(own).Any() == true)
        {
            session.Note($"this cluster owns {store.Name} already");
            return;
        }

        await confirmation.ReviewAsync(context, await CompareAsync(cancellation), !executes, cancellation);
        Show(context, strays);
        if (listing.Newest is null && contents.Topics is [])
        {
            session.Note("the store is empty. If its volume is only not mounted, mount it and take nothing over");
        }

        if (contents.Deleted is [_, ..])
        {
            session.Note($"the owner has begun to delete {string.Join(", ", contents.Deleted)}. That ends here, and "
                + "what is left stays, unless this cluster has seen the deletion too");
        }

        if (listing.Newest is not null)
        {
            session.Note($"the owner last renewed its token at {listing.WrittenAt.UtcDateTime:u}. If it still runs, "
                + "it can then neither upload nor delete, and this cluster deletes what it still needs");
        }

        Array.ForEach(Effects, session.Note);
        if (!executes)
        {
            context.Warn("nothing was changed: add --execute if the other cluster is permanently gone");
            return;
        }

        // The marks that prove deletions are removed before the token changes, because they prove only what the former
        // owner has seen. This cluster's brokers write their own marks again.
        await session.Archive.DeleteAsync(contents.Marks, cancellation);
        await _tokens.WriteAsync(OwnerToken.Takeover(listing.Newest, own), cancellation);
        session.Note($"this cluster owns {store.Name} now. Its brokers continue in their next round");
    }

    private static string PlaceOf(StoreAddress place) =>
        (place.Endpoint ?? place.Account) is { } server ? $"{place} at {server}" : $"{place}";

    /// <summary>Returns a warning that needs the user's consent, unless each broker has this store's URL. It is no
    /// error, because another URL can lead to the same store.</summary>
    private async Task<Effect[]> CompareAsync(CancellationToken cancellation)
    {
        ClusterDescription cluster = await admin.Cluster.DescribeAsync(includeFenced: false, cancellation);
        string?[] used = await Task.WhenAll(cluster.Brokers.Select(broker => PlaceOfAsync(broker.Id, cancellation)));
        return
        [
            .. from place in used.Distinct()
               where place != PlaceOf(address)
               select Effect.Harm(
                   $"This cluster uses {place ?? "a store whose URL it does not show"}, and you have named "
                   + $"{PlaceOf(address)}. Unless both are the same store, its owner loses it for nothing."),
        ];
    }

    /// <summary>Returns null if the broker has only the settings of Aiven's plugin, or does not show its own.</summary>
    private async Task<string?> PlaceOfAsync(int broker, CancellationToken cancellation)
    {
        try
        {
            // Ask for the setting by name, because a broker leaves KRaftSharp's own settings out of a full listing.
            ConfigResource resource = ConfigResource.Broker(broker);
            var found = await admin.Configs.DescribeAsync(
                [resource], new ConfigDetail { Keys = [OwnConfigs.RemoteStorageUrl] }, cancellation);
            return found[resource].Value is [{ Value: { Length: > 0 } url }]
                ? PlaceOf(StoreUrl.Parse(url, allowsRelativePath: false))
                : null;
        }
        catch (Exception error)
            when (error is FormatException or KafkaException { Code: ErrorCode.ClusterAuthorizationFailed })
        {
            return null;
        }
    }

    private void Show(ToolContext context, StrayTopic[] strays) => context.Screen.Show(
        new Report("topic", "topic id", "state", "segments", "bytes") { Empty = "the store has no topics" }.AddRange(
            contents.Topics.Select(Cell[] (topic) =>
            [
                topic.Label, topic.Id, StateOf(topic, strays), topic.Logs.Sum(log => log.Manifests.Count()),
                Cell.Bytes(topic.Logs.SelectMany(log => log.Objects).Sum(entry => entry.Size)),
            ])));

    private static string StateOf(StoredTopic topic, StrayTopic[] strays) =>
        Array.FindAll(strays, stray => stray.Topic.Id == topic.Id) switch
        {
            [] => "known",
            var some => Array.TrueForAll(some, stray => stray.IsKnown) ? "held" : "unknown",
        };

    /// <summary>Returns the incarnations of the live brokers that have tiered storage.</summary>
    private async Task<string[]> IncarnationsAsync(CancellationToken cancellation)
    {
        ClusterDescription cluster = await admin.Cluster.DescribeAsync(includeFenced: false, cancellation);
        string?[] all = await Task.WhenAll(
            cluster.Brokers.Select(broker => admin.Logs.TierIncarnationAsync(broker.Id, cancellation)));
        return [.. all.OfType<string>()];
    }
}
