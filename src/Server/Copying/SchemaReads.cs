using KRaftSharp.Broker.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Registry;
using KRaftSharp.Registry.State;
using KRaftSharp.Server.SchemaRegistry;

namespace KRaftSharp.Server.Copying;

/// <summary>Reads the schema ids from the topic <c>_schemas</c> of any cluster.</summary>
internal static class SchemaReads
{
    private const int FetchBytes = 1 << 20;

    private static readonly TopicPartition Partition = new(SchemasTopic.Name, 0);
    private static readonly VersionRange WithNames = new(4, 12);

    /// <exception cref="KafkaException">The topic cannot be read to its end.</exception>
    public static async Task<SchemaIds> ReadAsync(
        KafkaAdmin admin, ClientOptions options, CancellationToken cancellation)
    {
        (long offset, long end) = (await OffsetAsync(OffsetSpec.Earliest), await OffsetAsync(OffsetSpec.Latest));
        await using ClusterClient cluster = new(options, SocketRuntime.Create(options));
        cluster.TrackAllTopics();
        await cluster.RefreshAsync().WaitAsync(cancellation);
        IBrokerChannel leader = cluster.ChannelTo(cluster.View.Find(Partition)?.LeaderId ?? -1)
            ?? throw new KafkaException(ErrorCode.LeaderNotAvailable, $"{Partition} has no leader");
        SchemaIds ids = new();
        while (offset < end)
        {
            FetchRequest.FetchPartition wanted = new() { FetchOffset = offset, PartitionMaxBytes = FetchBytes };
            FetchRequest request = new() { Topics = [new() { Topic = Partition.Topic, Partitions = [wanted] }] };
            using BrokerResponse response =
                await leader.SendAsync(request, WithNames, options.RequestTimeout).WaitAsync(cancellation);
            if (response.Message is not FetchResponse { Responses: [{ Partitions: [var data] }] })
            {
                throw new KafkaException(ErrorCode.NetworkException, response.Reason);
            }

            new Outcome(data.ErrorCode, null).ThrowIfFailed();
            long next = Add(ids, (data.Records ?? default).Span, offset);
            offset = next > offset
                ? next
                : throw new KafkaException(ErrorCode.InvalidRecord, $"{Partition} has no batch at offset {offset}");
        }

        return ids;

        async Task<long> OffsetAsync(OffsetSpec spec) =>
            (await admin.Logs.ListOffsetsAsync([Partition], spec, cancellation: cancellation))[Partition].Value.Offset;
    }

    /// <summary>Adds the records from an offset on, and returns the offset after them.</summary>
    /// <exception cref="KafkaException">A batch is damaged.</exception>
    public static long Add(SchemaIds ids, ReadOnlySpan<byte> batches, long offset)
    {
        try
        {
            ids.Add(SchemaTopicLog.RecordsOf(batches, ref offset));
            return offset;
        }
        catch (Exception error) when (error is IOException or RegistryException)
        {
            throw new KafkaException(ErrorCode.InvalidRecord, error.Message);
        }
    }
}
