using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>Sends the steps of comparisons to the brokers, this one included. Thread-safe.</summary>
internal sealed class DigestClient(int brokerId, DigestServer own, BrokerRequests brokers, TimeProvider time)
{
    // The ids start at the current time, so that they differ from those of this broker's earlier processes.
    private long _lastRunId = time.GetUtcNow().UtcTicks;

    public TimeProvider Time => time;

    public long NewRunId() => Interlocked.Increment(ref _lastRunId);

    /// <summary>Returns the response, or a refusal that says why there is none.</summary>
    public async Task<CompareResultData> SendAsync(int broker, Partition partition, CompareStep step, CompareData data)
    {
        (data.BrokerId, data.Step) = (brokerId, (sbyte)step);
        (data.TopicId, data.PartitionIndex) = (partition.TopicId, partition.TopicPartition.Partition);
        if (broker == brokerId)
        {
            return (await own.RespondAsync(data))!;
        }

        WriteTxnMarkersRequest request = new() { UnknownTags = OwnMessages.Compare.ToFields(data) };
        return await brokers.SendAsync(broker, request, static (WriteTxnMarkersResponse? response) => response is null
            ? new CompareResultData { Refusal = "it does not respond", IsPassing = true }
            : OwnMessages.Compare.Response.Read(response.UnknownTags)
                ?? new CompareResultData { Refusal = "it runs Apache Kafka" });
    }
}
