using System.Text;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Mirrors;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>The only writer of an original topic: records, tombstones, transactions, deletions and group offsets. No
/// fault hits it, so it knows the result of each request. It writes its own markers.</summary>
internal sealed class ChainWriter(SimClient client, ChainSite site, OriginalTopic topic)
{
    private const short LastVersionWithoutCoordinator = 11;
    private const int Keys = 25;

    private readonly List<ReadRecord> _open = [];
    private short _epoch;
    private long _end;

    public bool IsStopping { get; set; }

    public bool IsDone { get; private set; }

    private long NowMs => client.World.Scheduler.NowMs;

    public async Task RunAsync()
    {
        await CreateAsync();
        while (!IsStopping)
        {
            await (client.Rng.Below(40) switch
            {
                0 when topic.Expires => TrimAsync(),
                < 8 => EndAsync(),
                >= 36 => MoveGroupAsync(),
                var draw => ProduceAsync(isTransactional: draw < 20),
            });
            await client.WaitAsync(10, 200);
        }

        await EndAsync();
        IsDone = true;
    }

    /// <summary>Continues after its stop as a slow producer that was forgotten, until a command has ended.</summary>
    public async Task TrickleAsync(Task command)
    {
        (int pauseMs, bool isTransactional) = (client.Rng.Between(100, 4000), client.Rng.Below(3) == 0);
        while (!command.IsCompleted)
        {
            await ProduceAsync(isTransactional);
            await client.WaitAsync(0, 200);
            await EndAsync();
            await client.WaitAsync(pauseMs, pauseMs);
        }
    }

    private async Task CreateAsync()
    {
        CreateTopicsRequest.CreatableTopic creation = PeerMessages.NewTopic(
            topic.Name, 1, 1, ("cleanup.policy", topic.IsCompacted ? "compact" : "delete"),
            ("delete.retention.ms", $"{client.Rng.Between(4000, 12_000)}"),
            ("retention.ms", $"{(topic.Expires ? OriginalTopic.RetentionMs : -1)}"),
            ("remote.storage.enable", $"{topic.IsTiered}"), ("local.retention.bytes", topic.IsTiered ? "0" : "-2"));
        CreateTopicsRequest request = PeerMessages.CreateTopics([creation], TimeSpan.FromSeconds(3));
        await client.CallAsync(site.Id, request, CreateTopicsRequest.HighestVersion);
        while (site.ReplicaOf(topic.Name)?.View.IsLeader != true)
        {
            await client.WaitAsync(20, 20);
        }
    }

    private async Task ProduceAsync(bool isTransactional)
    {
        using RecordBatchBuilder batch = new(!isTransactional ? null : new RecordBatchOptions
        {
            ProducerId = client.Id,
            ProducerEpoch = _epoch,
            BaseSequence = _open.Count,
            IsTransactional = true,
        });
        List<ReadRecord> records = [];
        for (int left = client.Rng.Between(1, 3); left > 0; left--)
        {
            // Some keys are rare, so that a lost record or tombstone is not replaced at once.
            string key = $"k{client.Rng.Below(client.Rng.Between(1, Keys))}";
            string? value = client.Rng.Below(5) == 0 ? null : $"v{_end}";
            records.Add(new(_end++, client.Time.WallClockMs(), key, value));
            batch.Append(
                records[^1].TimestampMs, Encoding.UTF8.GetBytes(key),
                value is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(value));
        }

        var result = Assert.IsType<ProduceResponse>(await client.CallAsync(
            site.Id, SourceWriter.Produce(new(topic.Name, 0), batch), LastVersionWithoutCoordinator))
            .Responses[0].PartitionResponses[0];
        Assert.Equal((ErrorCode.None, records[0].Offset), (result.ErrorCode, result.BaseOffset));
        if (isTransactional)
        {
            _open.AddRange(records);
        }
        else
        {
            Commit(records);
        }
    }

    private async Task EndAsync()
    {
        if (_open.Count == 0)
        {
            return;
        }

        WriteTxnMarkersRequest.WritableTxnMarker marker = new()
        {
            ProducerId = client.Id,
            ProducerEpoch = ++_epoch,
            TransactionResult = client.Rng.Below(3) > 0,
            Topics = [new() { Name = topic.Name, PartitionIndexes = [0] }],
        };
        await client.CallAsync(site.Id, new WriteTxnMarkersRequest { Markers = [marker] }, 1);
        _end++;
        Commit(marker.TransactionResult ? _open : []);
        _open.Clear();
    }

    private async Task MoveGroupAsync()
    {
        long offset = Math.Max(0, _end - client.Rng.Below(30));
        await ChainReader.FindCoordinatorAsync(client, site, topic.Group);
        OffsetCommitRequest request = OffsetRequests.Commit(topic.Group, [new(new(topic.Name, 0), new(offset))]);
        if (await client.CallAsync(site.Id, request, OffsetRequests.ByTopicName.Highest) is OffsetCommitResponse done
            && OffsetRequests.FirstError(done) == ErrorCode.None)
        {
            topic.Positions.Add((offset, NowMs));
        }
    }

    private async Task TrimAsync()
    {
        long offset = Math.Max(0, _end - client.Rng.Below(150));
        topic.Trims.Add((offset, long.MaxValue));
        DeleteRecordsRequest request = new()
        {
            TimeoutMs = 1000,
            Topics = [new() { Name = topic.Name, Partitions = [new() { Offset = offset }] }],
        };
        if (await client.CallAsync(site.Id, request, DeleteRecordsRequest.HighestVersion) is DeleteRecordsResponse
            { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None }] }] })
        {
            topic.Trims[^1] = (offset, NowMs);
        }
    }

    private void Commit(List<ReadRecord> records) =>
        topic.Committed.AddRange(records.Select(record => new CommittedRecord(record, NowMs, _end - 1)));
}
