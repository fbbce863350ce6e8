using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>Reads the partitions of a mirror's source at any offset, beside the mirror's own fetches. It connects at
/// the first request. For one caller at a time.</summary>
internal sealed class SourceLogs(MirrorDefinition mirror, MirrorServices services) : IDisposable
{
    private const string Name = "the source";

    private readonly Dictionary<int, SourceChannel> _channels = [];
    private SourceCluster? _cluster;
    private (string Topic, SourceMetadata Metadata)? _known;

    /// <param name="topicId">The id that the topic had when it was copied, or zero.</param>
    public ILogReads Open(TopicPartition partition, Uuid topicId) => new Reads(this, partition, topicId);

    public void Dispose()
    {
        Disconnect();
        _cluster?.Dispose();
    }

    private void Disconnect()
    {
        foreach (SourceChannel channel in _channels.Values)
        {
            channel.Dispose();
        }

        _channels.Clear();
    }

    private async Task<T> AskAsync<T>(
        TopicPartition partition, Uuid topicId, Func<SourceChannel, SourceMetadata, Task<T>> ask)
    {
        try
        {
            SourceMetadata metadata = await DescribeAsync(partition.Topic, topicId);
            PeerEndpoint leader =
                metadata.LeaderOf(partition) ?? throw FetchedPart.Refusal(Name, ErrorCode.LeaderNotAvailable);
            if (!_channels.TryGetValue(leader.NodeId, out SourceChannel? channel)
                && !await (channel = _channels[leader.NodeId] = _cluster!.Open(leader)).ConnectAsync())
            {
                throw Unreachable(channel.Error!);
            }

            return await ask(channel, metadata);
        }
        catch (MirrorException error)
        {
            _known = null;
            if (error.Error == ErrorCode.NetworkException)
            {
                Disconnect(); // another cluster may be at the address next
            }

            throw;
        }
        finally
        {
            await services.Peers.OtherThread;
        }
    }

    private async Task<SourceMetadata> DescribeAsync(string topic, Uuid topicId)
    {
        _cluster ??= await services.OpenSourceAsync(mirror);
        if (_known?.Topic != topic)
        {
            _known = (topic, await _cluster.DescribeAsync([topic]) ?? throw Unreachable(_cluster.Error));
        }

        SourceMetadata metadata = _known.Value.Metadata;
        if (metadata.IsReplaced(topic, topicId))
        {
            throw new MirrorException(
                ErrorCode.InconsistentTopicId, "the topic was deleted and created again at the source");
        }

        return metadata.Topic(topic).ErrorCode is not ErrorCode.None and var error
            ? throw FetchedPart.Refusal(Name, error)
            : metadata;
    }

    private static MirrorException Unreachable(SourceError error) => new(ErrorCode.NetworkException, error.Message);

    private sealed class Reads(SourceLogs logs, TopicPartition partition, Uuid topicId) : ILogReads
    {
        public string Name => SourceLogs.Name;

        public Task<long> FindOffsetAsync(long timestamp) => logs.AskAsync(partition, topicId, async (leader, view) =>
        {
            SourcePartition asked = new(partition.Topic, partition.Partition, view.Partition(partition)!.LeaderEpoch);
            var found = await leader.ListOffsetsAsync([asked], timestamp, onlyCommitted: true)
                ?? throw Unreachable(leader.Error!);
            ErrorCode error = found.GetValueOrDefault(partition)?.ErrorCode ?? ErrorCode.UnknownServerError;
            return error == ErrorCode.None ? found[partition].Offset : throw FetchedPart.Refusal(Name, error);
        });

        public Task<FetchedPart> FetchAsync(long offset, bool onlyCommitted) =>
            logs.AskAsync(partition, topicId, async (leader, view) =>
            {
                Uuid id = view.Topic(partition.Topic).TopicId;
                FetchRequest request = PeerMessages.Fetch(
                    (partition.Topic, id), partition.Partition, offset, ForeignLog.MaxFetchBytes, onlyCommitted,
                    view.Partition(partition)!.LeaderEpoch);
                (request.MinBytes, request.MaxWaitMs) = (1, ForeignLog.MaxFetchWaitMs);
                short version =
                    id.IsZero ? Math.Min(leader.FetchVersion, ForeignLog.LastFetchWithNames) : leader.FetchVersion;
                return FetchedPart.Of(
                    await leader.FetchAsync(request, version) ?? throw Unreachable(leader.Error!), Name);
            });
    }
}
