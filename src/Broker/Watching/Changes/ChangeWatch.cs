using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>Turns administrative requests into events. Thread-safe.</summary>
/// <remarks>
/// <para><see cref="Begin"/> notes what a request asks for while the old values are still in the metadata, so that an
/// event can say "changed retention.ms from 604800000 to 1000". <see cref="PendingChanges"/> makes the events when the
/// response is known.</para>
/// <para>The node that the client has asked makes the event, and not the controller. Only that node sees all refusals,
/// and this also works under a controller of Apache Kafka.</para>
/// </remarks>
internal sealed class ChangeWatch(EventLog events, Func<MetadataImage> image, EffectiveConfigs configs)
{
    // The most items of one request that get events: twice as many as the controller accepts in one request. Any client
    // can send more, and the memory for them must stay bounded.
    private const int MaxChanges = 20_000;

    /// <summary>Notes what a request asks for, with the old values. Returns null if it changes nothing.</summary>
    public PendingChanges? Begin(IApiMessage request, string clientId)
    {
        if (request.Key is ApiKey.Produce or ApiKey.Fetch)
        {
            return null;
        }

        MetadataImage before = image();
        IEnumerable<Change>? asked = OffsetChanges.Of(request, before.Topics, clientId)
            ?? TopicChanges.Of(request, before.Topics) ?? ConfigChanges.Of(request, before, configs)
            ?? ClusterChanges.Of(request, before.Features);
        if (asked?.Take(MaxChanges + 1).ToList() is not { } changes)
        {
            return null;
        }

        if (changes.Count > MaxChanges)
        {
            changes[^1] = new Change(
                Change.Of("cluster"), new("got", "take"), null, $"more items of {request.Key}, which have no events");
        }

        return new PendingChanges(events, before.Topics, changes, IsCheck(request))
        {
            Api = request.Key,
            IsOfBalance = before.Configs.Written(ConfigResource.DefaultBroker)
                .ContainsKey(BalanceConfigs.RunClient(clientId)),
            HasUnsentNames = request switch
            {
                DeleteTopicsRequest delete => delete.Topics.Exists(static one => one.Name is null),
                OffsetCommitRequest commit => commit.Topics.Exists(static one => one.Name.Length == 0),
                _ => false,
            },
        };
    }

    private static bool IsCheck(IApiMessage request) => request is CreateTopicsRequest { ValidateOnly: true }
        or CreatePartitionsRequest { ValidateOnly: true } or AlterConfigsRequest { ValidateOnly: true }
        or IncrementalAlterConfigsRequest { ValidateOnly: true } or AlterClientQuotasRequest { ValidateOnly: true }
        or UpdateFeaturesRequest { ValidateOnly: true }
        || (request is AlterUserScramCredentialsRequest
            && OwnMessages.UserRemoval.Read(request.UnknownTags) is { IsDryRun: true });
}
