using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Network;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry;
using KRaftSharp.Registry.State;

namespace KRaftSharp.Operations.Copying;

/// <summary>Reads the schema ids from a cluster's topic <c>_schemas</c>. A record names its schema only by an id, so a
/// <see cref="CopyPlan"/> checks that each id of the original means the same schema in the cluster of the copy.
/// </summary>
internal static class SchemaReads
{
    private const int FetchBytes = 1 << 20;

    private static readonly TopicPartition Partition = new(SchemasTopic.Name, 0);

    // These versions of Fetch identify a topic by its name. Later versions need the topic's id.
    private static readonly VersionRange WithNames = new(4, 12);

    /// <summary>The item for a source without that topic.</summary>
    public static PlanItem NoTopic { get; } = PlanItem.LeftOut(
        PlanKinds.Cluster, "", "the source shows no topic _schemas, so no schemas are copied",
        "If the records use a registry, run 'kraftsharp schemas copy --source URL'");

    /// <exception cref="KafkaException">The topic cannot be read to its end.</exception>
    public static async Task<SchemaIds> ReadAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        ReadPosition at = new(await OffsetAsync(OffsetSpec.Earliest)) { IsStart = true };
        long end = await OffsetAsync(OffsetSpec.Latest);
        ItemCall<TopicPartition, Piece, FetchResponse> fetch = new(
            new LeaderRoute(admin.Calls.Cluster), _ => RequestAt(at.FetchOffset),
            (response, _) => [(Partition, BatchesOf(response, at))])
        {
            Versions = WithNames,
        };
        SchemaIds ids = new();
        while (at.Offset < end)
        {
            Piece piece = await admin.Calls.EachAsync([Partition], fetch, cancellation).SingleValueAsync();

            // A fetch can bring no batches and only advance the check of a gap in the offsets (see ForeignRead). The
            // position then stays, and only its Gap changes. A fetch that makes no progress at all fails in BatchesOf.
            at = (piece.Batches is [] ? at : new(Add(ids, piece.Batches, at.Offset))) with { Gap = piece.Gap };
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
            ids.Add(SchemaBatches.RecordsOf(batches, ref offset));
            return offset;
        }
        catch (Exception error) when (error is IOException or RegistryException)
        {
            throw new KafkaException(ErrorCode.InvalidRecord, error.Message);
        }
    }

    private static FetchRequest RequestAt(long offset)
    {
        FetchRequest.FetchPartition wanted = new() { FetchOffset = offset, PartitionMaxBytes = FetchBytes };
        return new() { Topics = [new() { Topic = Partition.Topic, Partitions = [wanted] }] };
    }

    private static Outcome<Piece> BatchesOf(FetchResponse response, ReadPosition at)
    {
        // A broker that throttles this client for a quota responds without the partition.
        FetchResponse.PartitionData data = response.Responses.SelectMany(topic => topic.Partitions).FirstOrDefault()
            ?? new() { ErrorCode = response.ErrorCode };
        ForeignRead read = new(at, ForeignResponse.Of(data), checksCrc: true);
        return data.ErrorCode != ErrorCode.None || !read.Batches.IsEmpty || read.IsPreliminary
            ? Outcome.Of(data.ErrorCode, null, new Piece(read.Batches.ToArray(), read.Gap))
            : Outcome.Failed<Piece>(
                read.End == ReadEnd.Exhausted ? ErrorCode.OffsetNotAvailable : ErrorCode.InvalidRecord,
                $"{Partition} has no valid batch at offset {read.DamagedOffset}");
    }

    private sealed record Piece(byte[] Batches, GapCheck Gap);
}
