using System.Globalization;
using System.Text.Json.Nodes;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tiering.Catalog;

namespace KRaftSharp.Tests.Unit.Broker.Tiering;

/// <summary>The records of <c>__remote_log_metadata</c>, as Apache Kafka 4.4.0 wrote them for one segment.</summary>
public sealed class SegmentRecordsTests
{
    private static readonly string[] States =
        ["COPY_SEGMENT_STARTED", "COPY_SEGMENT_FINISHED", "DELETE_SEGMENT_STARTED", "DELETE_SEGMENT_FINISHED"];

    private static readonly JsonNode[] Recorded =
    [
        .. File.ReadLines(Repository.PathOf("tests", "Unit", "Broker", "Tiering", "records.jsonl"))
            .Select(line => JsonNode.Parse(line)!),
    ];

    [Fact]
    public void Encode_EachStep_HasKafkasBytesAndPartition() => Assert.All(Recorded[..^1], recorded =>
    {
        RemoteSegment segment = SegmentOf(recorded);

        Assert.Equal((string)recorded["hex"]!, Convert.ToHexStringLower(SegmentRecords.Encode(segment)));
        Assert.Equal((int)recorded["partitionOf50"]!, new CatalogState(50).HomeOf(segment.Partition));
    });

    [Fact]
    public void Apply_KafkasRecordsInOrder_FollowsTheSegmentsLife()
    {
        CatalogState state = new(1);
        CatalogCursor cursor = new(Uuid.Zero, 0, CatalogPosition.Start);
        state.TryReplace(null, cursor);
        List<string> seen = [];

        foreach (JsonNode recorded in Recorded)
        {
            using RecordBatchBuilder builder = new(new RecordBatchOptions { BaseOffset = cursor.Position.Offset });
            builder.Append(0, null, Convert.FromHexString((string)recorded["hex"]!));
            state.Apply(cursor, builder.Build().Span);
            seen.Add(state.Lists.SingleOrDefault()?.All is [var one]
                ? $"{one.State} {one.EndOffset} {one.Epochs.Count} {one.CustomMetadata?.Length}"
                : "");
        }

        Assert.Equal(
        [
            "CopyStarted 1999 1 ", "CopyStarted 1999 3 ", "CopyFinished 1999 3 ", "CopyFinished 1999 3 5",
            "DeleteStarted 1999 3 5", "", "",
        ], seen);
        Assert.False(cursor.Position.HasGap);
    }

    private static RemoteSegment SegmentOf(JsonNode recorded) => new()
    {
        Partition = new(
            (string)recorded["topic"]!, Uuid.Parse((string)recorded["topicId"]!), (int)recorded["partition"]!),
        Id = Uuid.Parse((string)recorded["segmentId"]!),
        StartOffset = (long?)recorded["startOffset"] ?? 0,
        EndOffset = (long?)recorded["endOffset"] ?? 0,
        MaxTimestampMs = (long?)recorded["maxTimestampMs"] ?? 0,
        SizeBytes = (int?)recorded["size"] ?? 0,
        Epochs =
        [
            .. recorded["epochs"]?.AsObject().Select(
                entry => new EpochEntry(int.Parse(entry.Key, CultureInfo.InvariantCulture), (long)entry.Value!)) ?? [],
        ],
        IsTxnIndexEmpty = (bool?)recorded["txnIndexEmpty"] ?? false,
        CustomMetadata = (string?)recorded["customMetadata"] is { } hex ? Convert.FromHexString(hex) : null,
        State = (RemoteSegmentState)Array.IndexOf(States, (string)recorded["state"]!),
        BrokerId = (int)recorded["brokerId"]!,
        EventTimestampMs = (long)recorded["eventTimestampMs"]!,
    };
}
