using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

/// <summary>A source of one broker without fetch sessions, whose topic "orders" has any batches that a test gives it.
/// </summary>
internal sealed class ScriptedSource(TimeProvider time) : IMirrorSource
{
    private const int PollMs = 20;

    public string ClusterId { get; set; } = "theirs";

    public long FoundedMs { get; set; } = 1;

    /// <summary>Zero for a source without topic ids; null for a deleted topic.</summary>
    public Uuid? TopicId { get; set; } = new Uuid(7, 7);

    public int Epoch { get; set; } = 40;

    public long Start { get; set; }

    public List<byte[]> Batches { get; } = [];

    public long End => Math.Max(Start, Batches.Count == 0 ? 0 : View(Batches[^1]).NextOffset);

    public long TimestampMs { get; set; }

    public bool IsDown { get; set; }

    public int ThrottleMs { get; set; }

    public ErrorCode FetchError { get; set; }

    /// <summary>The offset of a batch that the source refuses. It still serves those before it.</summary>
    public (long Offset, ErrorCode Error) Refused { get; set; } = (long.MaxValue, ErrorCode.None);

    /// <summary>Offsets at which a fetch is out of range, while the later ones are served.</summary>
    public (long First, long End) Hidden { get; set; }

    /// <summary>False to serve a fetch with an old leader epoch, as Kafka 2.1 does in a session.</summary>
    public bool FencesFetches { get; set; } = true;

    /// <summary>Makes the topic a copy of another cluster's.</summary>
    public CopyOriginData? Origin { get; set; }

    public int Fetches { get; private set; }

    public static RecordBatchView View(byte[] batch) =>
        RecordBatchView.TryParse(batch, out RecordBatchView view) ? view : throw new ArgumentException("no batch");

    /// <summary>Appends a batch in the current epoch, after a gap.</summary>
    public byte[] Add(int count = 1, long gap = 0, RecordBatchOptions? options = null, int valueBytes = 1)
    {
        using RecordBatchBuilder builder =
            new((options ?? new()) with { BaseOffset = End + gap, PartitionLeaderEpoch = Epoch });
        for (int i = 0; i < count; i++)
        {
            builder.Append(TimestampMs, new byte[] { (byte)i }, new byte[valueBytes]);
        }

        Batches.Add(builder.Build().ToArray());
        return Batches[^1];
    }

    public void AddTransactional(long producerId) => Add(options: new()
    {
        ProducerId = producerId,
        ProducerEpoch = 0,
        BaseSequence = 0,
        IsTransactional = true,
    });

    public IRpcChannel Open(PeerEndpoint target, string purpose) => new Channel(this, target, time);

    public string? ErrorOf(PeerEndpoint target) => null;

    public void Dispose()
    {
    }

    private IApiMessage Respond(IApiMessage request) => request switch
    {
        ApiVersionsRequest => new ApiVersionsResponse
        {
            ApiKeys =
            [
                new() { ApiKey = (short)ApiKey.Fetch, MaxVersion = 12 },
                new() { ApiKey = (short)ApiKey.OffsetForLeaderEpoch, MaxVersion = 4 },
            ],
        },
        MetadataRequest => new MetadataResponse
        {
            ClusterId = ClusterId,
            UnknownTags = OwnMessages.Founding.ToFields(new() { FoundedMs = FoundedMs }),
            Brokers = [new() { NodeId = 0, Host = "source", Port = 9092 }],
            Topics =
            [
                TopicId is { } id
                    ? new()
                    {
                        Name = Orders.Name,
                        TopicId = id,
                        Partitions = [new() { LeaderEpoch = Epoch }],
                        UnknownTags = Origin is null ? null : OwnMessages.CopyOrigin.Response.ToFields(Origin),
                    }
                    : new() { Name = Orders.Name, ErrorCode = ErrorCode.UnknownTopicOrPartition },
            ],
        },
        ListOffsetsRequest { Topics: [{ Partitions: [var asked] }] } => new ListOffsetsResponse
        {
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Offset = OffsetAt(asked.Timestamp) }] }],
        },
        OffsetForLeaderEpochRequest { Topics: [{ Partitions: [var asked] }] } => new OffsetForLeaderEpochResponse
        {
            Topics = [new() { Topic = Orders.Name, Partitions = [EndOf(asked)] }],
        },
        FetchRequest { Topics: [{ Partitions: [var asked] }] } => new FetchResponse
        {
            ThrottleTimeMs = ThrottleMs,
            Responses = [new() { Topic = Orders.Name, Partitions = [Read(asked)] }],
        },
        _ => throw new InvalidOperationException($"a mirror must not send {request.Key}"),
    };

    private ErrorCode Check(int currentEpoch) => (TopicId, currentEpoch.CompareTo(Epoch)) switch
    {
        (null, _) => ErrorCode.UnknownTopicOrPartition,
        (_, < 0) => ErrorCode.FencedLeaderEpoch,
        (_, > 0) => ErrorCode.UnknownLeaderEpoch,
        _ => ErrorCode.None,
    };

    private long OffsetAt(long timestamp) => timestamp == PeerMessages.Earliest ? Start : End;

    private OffsetForLeaderEpochResponse.EpochEndOffset EndOf(
        OffsetForLeaderEpochRequest.OffsetForLeaderPartition asked)
    {
        byte[]? last = Batches.FindLast(batch => View(batch).PartitionLeaderEpoch <= asked.LeaderEpoch);
        byte[]? next = Batches.Find(batch => View(batch).PartitionLeaderEpoch > asked.LeaderEpoch);
        return new()
        {
            ErrorCode = Check(asked.CurrentLeaderEpoch),
            LeaderEpoch = last is null ? asked.LeaderEpoch : View(last).PartitionLeaderEpoch,
            EndOffset = Math.Max(Start, next is null ? End : View(next).BaseOffset),
        };
    }

    private FetchResponse.PartitionData Read(FetchRequest.FetchPartition asked)
    {
        Fetches++;
        int epoch = FencesFetches ? asked.CurrentLeaderEpoch : Epoch;
        ErrorCode error = FetchError == ErrorCode.None ? Check(epoch) : FetchError;
        error = asked.FetchOffset >= Refused.Offset ? Refused.Error : error;
        bool isInRange = asked.FetchOffset >= Start && asked.FetchOffset <= End
            && (asked.FetchOffset < Hidden.First || asked.FetchOffset >= Hidden.End);
        return error != ErrorCode.None || !isInRange
            ? new() { ErrorCode = error == ErrorCode.None ? ErrorCode.OffsetOutOfRange : error }
            : new()
            {
                HighWatermark = End,
                LastStableOffset = End,
                LogStartOffset = Start,
                Records = Batches.Where(batch => View(batch).LastOffset >= asked.FetchOffset).Take(4)
                    .TakeWhile(batch => View(batch).BaseOffset < Refused.Offset).SelectMany(batch => batch).ToArray(),
            };
    }

    private sealed class Channel(ScriptedSource source, PeerEndpoint target, TimeProvider time) : IRpcChannel
    {
        private bool _isDisposed;

        public PeerEndpoint Target => target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion) =>
            time.CreateTimer(
                _ => completion(source.IsDown || _isDisposed
                    ? new RpcResult(RpcStatus.Refused, null, 0, null)
                    : new RpcResult(RpcStatus.Ok, source.Respond(request), maxVersion, null)),
                null, TimeSpan.FromMilliseconds(PollMs), Timeout.InfiniteTimeSpan);

        public void Disconnect()
        {
        }

        public void Dispose() => _isDisposed = true;
    }
}
