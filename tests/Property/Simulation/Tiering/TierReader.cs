using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Checkers;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>Reads a topic's history at random offsets and times, and at last as a whole. Each request names a leader
/// epoch, so its response must come from that leader's branch.</summary>
internal sealed class TierReader(SimClient client, TieredTopic topic)
{
    public bool IsStopping { get; set; }

    /// <summary>The result of <see cref="ReadAllAsync"/>, from the log start to the log end.</summary>
    public List<WrittenBatch>? All { get; private set; }

    public string State { get; private set; } = "has not begun";

    private Violations Violations => client.World.Violations;

    public async Task RunAsync()
    {
        while (!IsStopping && !topic.IsDeleted)
        {
            await client.WaitAsync(10, 200);
            if (topic.Leader is not (var node, { Log: var log, View.LeaderEpoch: var epoch })
                || log.HighWatermark <= log.LogStartOffset)
            {
                continue;
            }

            long offset = log.LogStartOffset + client.Rng.Below((int)(log.HighWatermark - log.LogStartOffset));
            await (topic.MayLoseItsStart || client.Rng.Below(4) > 0
                ? FetchAsync(node, epoch, offset, mayBeDeleted: topic.MayLoseItsStart)
                : FindTimeAsync(node, epoch, offset));
        }
    }

    /// <summary>Starts again whenever the leader or the log start changes.</summary>
    public async Task ReadAllAsync()
    {
        List<WrittenBatch> read = [];
        (int Epoch, long Start) pass = (-1, -1);
        while (All is null)
        {
            await client.WaitAsync(1, 10);
            if (topic.Leader is not (var node, { Log: var log, View.LeaderEpoch: var epoch }))
            {
                continue;
            }

            if (pass != (epoch, log.LogStartOffset))
            {
                (pass, read) = ((epoch, log.LogStartOffset), []);
            }

            long next = read is [.., var last] ? last.LastOffset + 1 : pass.Start;
            All = next >= log.LogEndOffset ? read : null;
            if (All is null && await FetchAsync(node, epoch, next, topic.MayLoseItsStart) is [var first, ..] batches
                && first.BaseOffset <= next)
            {
                read.AddRange(batches);
            }
        }
    }

    private async Task<List<WrittenBatch>> FetchAsync(int node, int epoch, long offset, bool mayBeDeleted)
    {
        bool isCommitted = !IsStopping && client.Rng.Below(2) == 0;
        FetchRequest request = PeerMessages.Fetch(
            new TopicImage(topic.Id!.Value, topic.Name), 0, offset, client.Rng.Between(60, 6000), isCommitted, epoch);
        (request.MaxWaitMs, request.MinBytes) = (200, 1);
        if (await client.CallAsync(node, request, FetchRequest.HighestVersion) is not FetchResponse response)
        {
            return [];
        }

        FetchResponse.PartitionData data = PeerMessages.DataOf(response);
        List<WrittenBatch> batches = WrittenBatch.AllOf((data.Records ?? default).Span);
        State = $"a fetch of {topic} at {offset} from node {node} in epoch {epoch} gets {data.ErrorCode} and "
            + (batches.Count == 0 ? "nothing" : batches[0].ToString());
        bool isSkipped = data.ErrorCode == ErrorCode.OffsetOutOfRange
            || (batches is [var first, ..] && first.BaseOffset > offset);
        Violations.Require(mayBeDeleted || !isSkipped, TierProperties.NothingLost, () => State);
        if (batches.Count > 0)
        {
            CheckBatches(batches, epoch, Math.Max(offset, batches[0].BaseOffset));
            CheckAborts(isCommitted ? batches : [], epoch, data.AbortedTransactions ?? []);
        }

        return batches;
    }

    private void CheckBatches(List<WrittenBatch> batches, int epoch, long offset)
    {
        using IEnumerator<WrittenBatch> branch = topic.Branch(epoch, offset).GetEnumerator();
        foreach (WrittenBatch batch in batches)
        {
            WrittenBatch? wanted = branch.MoveNext() ? branch.Current : null;
            if (!batch.IsSameAs(wanted))
            {
                bool isLost = batch.Epoch != wanted?.Epoch
                    && batch.IsSameAs(topic.Written(batch.Epoch, batch.LastOffset));
                Violations.Add(
                    isLost ? TierProperties.NoLostBranch : TierProperties.NothingLost,
                    $"{State}; it has {batch} in place of {wanted}");
                return;
            }
        }
    }

    /// <summary>Filters the batches as a read_committed consumer does, and compares that with their markers.</summary>
    private void CheckAborts(List<WrittenBatch> batches, int epoch, List<FetchResponse.AbortedTransaction> listed)
    {
        Queue<FetchResponse.AbortedTransaction> waiting = new(listed.OrderBy(one => one.FirstOffset));
        HashSet<long> aborting = [];
        foreach (WrittenBatch batch in batches.Where(one => one.ProducerId >= 0))
        {
            while (waiting.TryPeek(out var next) && next.FirstOffset <= batch.LastOffset)
            {
                aborting.Add(waiting.Dequeue().ProducerId);
            }

            if (batch.Marker == ControlRecordType.Abort)
            {
                aborting.Remove(batch.ProducerId);
            }
            else if (batch.Marker is null)
            {
                ControlRecordType? end = topic.Branch(epoch, batch.LastOffset)
                    .FirstOrDefault(one => one.ProducerId == batch.ProducerId && one.Marker is not null)?.Marker;
                Violations.Require(
                    end == (aborting.Contains(batch.ProducerId) ? ControlRecordType.Abort : ControlRecordType.Commit),
                    TierProperties.AbortsListed, () => $"{State}; the transaction of {batch} ends with {end}");
            }
        }
    }

    private async Task FindTimeAsync(int node, int epoch, long offset)
    {
        if (topic.Branch(epoch, offset).FirstOrDefault()?.TimestampMs is not { } timeMs)
        {
            return;
        }

        ListOffsetsRequest request = PeerMessages.ListOffsets([(topic.Name, 0)], timeMs, epoch);
        if (await client.CallAsync(node, request, ListOffsetsRequest.HighestVersion) is ListOffsetsResponse
            { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } found] }] })
        {
            WrittenBatch? wanted = topic.Branch(epoch, 0).FirstOrDefault(batch => batch.TimestampMs >= timeMs);
            Violations.Require(
                (found.Offset, found.Timestamp) == (wanted?.BaseOffset, wanted?.TimestampMs),
                topic.IsUnclean ? TierProperties.NoLostBranch : TierProperties.NothingLost,
                () => $"node {node} finds time {timeMs} of {topic} in epoch {epoch} at {found.Offset}, not {wanted}");
        }
    }
}
