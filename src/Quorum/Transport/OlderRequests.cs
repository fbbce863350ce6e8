using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Transport;

/// <summary>Rewrites a request between nodes for a peer that has only an older version of its API.</summary>
/// <remarks>A sender does not know the version of its peer, so it fills in the newest fields. For example, Fetch has
/// the replica's id in a new field from version 15 on, and this class moves it back for an older peer. A field that
/// changes the meaning of a request, such as that of a pre-vote, has no rule here: encoding fails, and the sender
/// decides what to do.</remarks>
internal static class OlderRequests
{
    /// <summary>Returns the topic names of a Produce request. The newest version encodes only topic ids (KIP-516), so
    /// the names must be kept for an older version.</summary>
    /// <remarks>A fetch needs no names, because it has had ids since before KRaft was ready.</remarks>
    public static string[] TopicNames(IApiMessage request) =>
        request is ProduceRequest produce ? [.. produce.TopicData.Select(static topic => topic.Name)] : [];

    /// <param name="topicNames">The result of <see cref="TopicNames"/> for the original request.</param>
    /// <exception cref="UnsupportedFieldException">The version cannot express the request.</exception>
    public static void Rewrite(IApiMessage request, short version, string[] topicNames)
    {
        switch (request, version)
        {
            case (FetchRequest, < 13):
                throw new UnsupportedFieldException($"Version {version} of Fetch has no topic ids.");
            case (FetchRequest { ReplicaState.ReplicaId: not -1 } fetch, < 15): // KIP-903
                (fetch.ReplicaId, fetch.ReplicaState) = (fetch.ReplicaState.ReplicaId, new());
                break;
            case (AlterPartitionRequest alter, < 3): // KIP-903
                foreach (var partition in alter.Topics.SelectMany(static topic => topic.Partitions))
                {
                    partition.NewIsr = [.. partition.NewIsrWithEpochs.Select(static member => member.BrokerId)];
                    partition.NewIsrWithEpochs = [];
                }

                break;
            case (EndQuorumEpochRequest end, < 1): // KIP-853
                foreach (var partition in end.Topics.SelectMany(static topic => topic.Partitions))
                {
                    partition.PreferredSuccessors = [.. partition.PreferredCandidates.Select(one => one.CandidateId)];
                }

                break;
            case (ProduceRequest produce, < 13):
                foreach ((var topic, string name) in produce.TopicData.Zip(topicNames))
                {
                    topic.Name = name;
                }

                break;
            case (BrokerRegistrationRequest registration, < 4): // such a controller rejects level 0 (KIP-1022)
                registration.Features.RemoveAll(static feature => feature.MinSupportedVersion == 0);
                break;
            case (BrokerHeartbeatRequest heartbeat, < 2): // its metadata.version could not store these
                heartbeat.CordonedLogDirs = null;
                heartbeat.OfflineLogDirs = version < 1 ? [] : heartbeat.OfflineLogDirs;
                break;
            default:
                break;
        }
    }
}
