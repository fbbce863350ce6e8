using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Admin operations on the metadata quorum.</summary>
public sealed class QuorumAdmin
{
    private const string MetadataTopic = "__cluster_metadata";

    private readonly AdminCalls _calls;

    internal QuorumAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns the quorum's leader and the progress of each replica (KIP-595, KIP-836).</summary>
    public Task<QuorumDescription> DescribeAsync(CancellationToken cancellation = default) =>
        _calls.AnyAsync<DescribeQuorumResponse, QuorumDescription>(
            new DescribeQuorumRequest
            {
                Topics =
                [
                    new DescribeQuorumRequest.TopicData
                    {
                        TopicName = MetadataTopic,
                        Partitions = [new DescribeQuorumRequest.PartitionData { PartitionIndex = 0 }],
                    },
                ],
            },
            Read, cancellation);

    /// <summary>Promotes an observing controller to a voter (KIP-853).</summary>
    /// <param name="id">The controller's node id.</param>
    /// <param name="directoryId">The observer's <see cref="QuorumReplica.DirectoryId"/>.</param>
    /// <param name="listeners">The controller's addresses, by listener name.</param>
    /// <exception cref="KafkaException">The node is already a voter or lags behind, another voter change is in
    /// progress, or no majority of the new voters runs.</exception>
    public async Task AddVoterAsync(
        int id, Uuid directoryId, IReadOnlyDictionary<string, BrokerAddress> listeners,
        CancellationToken cancellation = default) => await _calls.AnyAsync<AddRaftVoterResponse, bool>(
            new AddRaftVoterRequest
            {
                ClusterId = null,
                TimeoutMs = _calls.TimeoutMs,
                VoterId = id,
                VoterDirectoryId = directoryId,
                Listeners = [.. listeners.Select(listener => new AddRaftVoterRequest.Listener
                {
                    Name = listener.Key,
                    Host = listener.Value.Host,
                    Port = (ushort)listener.Value.Port,
                })],
            },
            response => Items.Done(response.ErrorCode, response.ErrorMessage), cancellation).NoContext();

    /// <summary>Removes a voter from the quorum (KIP-853).</summary>
    /// <exception cref="KafkaException">The node is not a voter or is the last one, another voter change is in
    /// progress, or no majority of the other voters runs.</exception>
    public async Task RemoveVoterAsync(int id, Uuid directoryId, CancellationToken cancellation = default) =>
        await _calls.AnyAsync<RemoveRaftVoterResponse, bool>(
            new RemoveRaftVoterRequest { ClusterId = null, VoterId = id, VoterDirectoryId = directoryId },
            response => Items.Done(response.ErrorCode, response.ErrorMessage), cancellation).NoContext();

    private static Outcome<QuorumDescription> Read(DescribeQuorumResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            return Outcome.Failed<QuorumDescription>(response.ErrorCode, response.ErrorMessage);
        }

        return response.Topics is [{ Partitions: [{ } found] }]
            ? Outcome.Of(found.ErrorCode, found.ErrorMessage, new QuorumDescription(
                found.LeaderId, found.LeaderEpoch, found.HighWatermark,
                [.. found.CurrentVoters.Select(Replica)], [.. found.Observers.Select(Replica)])
            {
                Endpoints = response.Nodes.ToDictionary(
                    node => node.NodeId,
                    IReadOnlyDictionary<string, BrokerAddress> (node) => node.Listeners.ToDictionary(
                        listener => listener.Name,
                        listener => new BrokerAddress(listener.Host, listener.Port))),
            })
            : Outcome.Failed<QuorumDescription>(
                ErrorCode.UnknownServerError, "the response omits the metadata partition");
    }

    private static QuorumReplica Replica(DescribeQuorumResponse.ReplicaState state) => new(
        state.ReplicaId, state.ReplicaDirectoryId, state.LogEndOffset, state.LastFetchTimestamp,
        state.LastCaughtUpTimestamp);
}
