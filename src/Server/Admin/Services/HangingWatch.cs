using KRaftSharp.Broker.Node;
using KRaftSharp.Client;
using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations.Transactions;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>Finds the hanging transactions in the partitions that this broker leads, for the health check and the
/// console.</summary>
/// <remarks>A hanging transaction stops the last stable offset of its partition. So the watch sends requests only for a
/// partition where that offset has not moved for a round, and then rarely while the transaction is healthy. It reports
/// only what two rounds in a row have found, because a listing can miss a coordinator that is just moving.</remarks>
internal sealed class HangingWatch(KafkaNode node, TimeProvider time) : IDisposable
{
    private const int RoundsBetweenChecks = 10;
    private const int MaxListed = 100;

    private static readonly ConditionKind Hanging = new(
        "hanging-transaction", "A transaction hangs, so read_committed consumers of its partition make no progress",
        "Abort it on the console's page Transactions, or with the command in the finding. Its records are discarded.")
    {
        PatienceMs = 0,
    };

    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(3), time);

    // Only the running round changes these fields. It replaces the collections, so that any thread can read _confirmed.
    private Dictionary<TopicPartition, (long Offset, int Rounds)> _stalls = [];
    private List<OpenTransaction> _suspects = [];
    private volatile List<OpenTransaction> _confirmed = [];

    /// <summary>Returns null if no transaction hangs.</summary>
    public HangingData[]? Read()
    {
        HangingData[] found =
        [
            .. _confirmed.Where(IsOpen).Take(MaxListed).Select(one => new HangingData(
                one.Partition.Topic, one.Partition.Partition, one.Producer.ProducerId, one.StartOffset,
                one.Producer.LastTimestampMs)),
        ];
        return found.Length > 0 ? found : null;
    }

    /// <param name="cluster">Called only if a partition must be checked.</param>
    public void Start(Func<ITransactionCluster> cluster) =>
        RunAsync(cluster).OwnedBy(node.Conditions.OwnerOf(Hanging, "the search for hanging transactions"));

    public void Dispose() => _timer.Dispose();

    private async Task LookAsync(Func<ITransactionCluster> cluster)
    {
        CountStalls();
        TopicPartition[] due =
        [
            .. _stalls.Where(one => one.Value.Rounds % RoundsBetweenChecks == 1).Select(one => one.Key)
                .Union(_suspects.Where(IsOpen).Select(one => one.Partition)),
        ];
        List<OpenTransaction> found = [];
        try
        {
            if (due.Length > 0)
            {
                found = await HangingTransactions.FindAsync(
                    cluster(), await HangingTransactions.ReadOpenAsync(cluster(), due));
            }
        }
        catch (AdminHttpException)
        {
            // The health check already reports the missing broker or coordinator. The last result stays.
            return;
        }

        Report([.. found.IntersectBy(_suspects.Select(SubjectOf), SubjectOf)]);
        _suspects = found;
    }

    private static string SubjectOf(OpenTransaction one) => $"{one.Partition} at offset {one.StartOffset}";

    private async Task RunAsync(Func<ITransactionCluster> cluster)
    {
        while (await _timer.WaitForNextTickAsync())
        {
            await LookAsync(cluster);
        }
    }

    private void CountStalls() => _stalls = (
        from replica in node.Replicas?.Partitions ?? []
        where replica.Log.LastStableOffset < replica.Log.HighWatermark
        select new TopicPartition(replica.TopicPartition.Topic, replica.TopicPartition.Partition) into partition
        let offset = LogOf(partition)?.LastStableOffset
        where offset is not null
        let rounds = _stalls.TryGetValue(partition, out var last) && last.Offset == offset ? last.Rounds + 1 : 0
        select (partition, (offset.Value, rounds))).ToDictionary();

    /// <summary>Returns null unless this node leads the partition.</summary>
    private PartitionLog? LogOf(TopicPartition partition) =>
        node.Image.Topics.Partition(partition.Topic, partition.Partition)?.Leader == node.Config.NodeId
            ? node.Replicas?.Get(new(partition.Topic, partition.Partition))?.Log
            : null;

    // This ends a finding at once after an abort, and does not wait for the next round. If retention has deleted the
    // first records of a transaction, the last stable offset stays at the start of the log.
    private bool IsOpen(OpenTransaction one) =>
        LogOf(one.Partition) is { } log && log.LastStableOffset <= Math.Max(one.StartOffset, log.LogStartOffset);

    private void Report(List<OpenTransaction> confirmed)
    {
        foreach (string ended in _confirmed.Select(SubjectOf).Except(confirmed.Select(SubjectOf)))
        {
            node.Conditions.Clear(Hanging, ended);
        }

        _confirmed = confirmed;
        foreach (OpenTransaction one in confirmed)
        {
            string text = $"{one.Partition} has an open transaction of producer {one.Producer.ProducerId} that no "
                + $"coordinator will end. 'kraftsharp {one.AbortArguments()}' aborts it";
            node.Conditions.Raise(Hanging, SubjectOf(one), new(text) { IsGone = () => !IsOpen(one) });
        }
    }
}
