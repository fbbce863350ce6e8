using System.Text;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>Reads a whole copy as a consumer with read_committed does, also from the tier.</summary>
internal static class ChainReader
{
    private const short LastVersionWithNames = 12;

    public static async Task<List<ReadRecord>> ReadAsync(SimClient client, ChainSite site, string topic)
    {
        List<ReadRecord> seen = [];
        for (long next = 0; site.ReplicaOf(topic)?.Log is { } log
            && (next = Math.Max(next, log.LogStartOffset)) < log.LastStableOffset;)
        {
            FetchRequest request = new()
            {
                MaxWaitMs = 500,
                MinBytes = 1,
                IsolationLevel = 1,
                Topics = [new() { Topic = topic }],
            };
            request.Topics[0].Partitions.Add(new() { FetchOffset = next, PartitionMaxBytes = 1 << 20 });
            if (await client.CallAsync(site.Id, request, LastVersionWithNames) is FetchResponse
                { Responses: [{ Partitions: [{ ErrorCode: ErrorCode.None } data] }] })
            {
                next = Take(data, next, seen);
            }
            else
            {
                await client.WaitAsync(100, 100);
            }
        }

        return seen;
    }

    /// <summary>Makes the cluster create the topic of the group offsets.</summary>
    public static Task FindCoordinatorAsync(SimClient client, ChainSite site, string group) => client.CallAsync(
        site.Id, new FindCoordinatorRequest { CoordinatorKeys = [group] }, FindCoordinatorRequest.HighestVersion);

    /// <summary>Returns the only offset of a group, or -1.</summary>
    public static async Task<long> PositionAsync(SimClient client, ChainSite site, string group)
    {
        while (true)
        {
            await FindCoordinatorAsync(client, site, group);
            if (await client.CallAsync(site.Id, OffsetRequests.FetchAll([group]), OffsetRequests.ManyGroups.Highest)
                is OffsetFetchResponse { Groups: [{ ErrorCode: ErrorCode.None } found] })
            {
                return found.Topics is [{ Partitions: [var only] }] ? only.CommittedOffset : -1;
            }

            await client.WaitAsync(100, 100);
        }
    }

    private static long Take(FetchResponse.PartitionData data, long next, List<ReadRecord> seen)
    {
        AbortedRanges aborted = new(data.AbortedTransactions ?? []);
        foreach (RecordBatchView batch in new RecordBatchEnumerator(data.Records.GetValueOrDefault().Span))
        {
            bool isHidden = aborted.IsAborted(batch) || batch.IsControl;
            using RecordReader records = new(batch);
            while (!isHidden && records.MoveNext())
            {
                RecordView record = records.Current;
                if (record.Offset >= next)
                {
                    string? value = record.HasValue ? Encoding.UTF8.GetString(record.Value) : null;
                    seen.Add(new(record.Offset, record.Timestamp, Encoding.UTF8.GetString(record.Key), value));
                }
            }

            next = Math.Max(next, batch.NextOffset);
        }

        return next;
    }
}
