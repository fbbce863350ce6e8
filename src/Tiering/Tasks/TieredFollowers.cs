using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Lets followers skip the records that are in the store, and repeats their attempts. Thread-safe.</summary>
internal sealed class TieredFollowers(TierServices services) : ITieredFollowers
{
    private const int FirstPauseMs = 20;
    private const int MaxPauseMs = 1000;

    // After this time, a follower stops trying to skip ahead, and fetches from its leader again. If the leader still
    // has the records, the follower gets in sync without the store.
    private const int PatienceMs = 10_000;

    public void SkipAhead(FetchedPartition fetched, Action<FetchedPartition> ended) =>
        SkipAheadAsync(fetched, isMoved: true, ended).OwnedBy(services.OnFatalError);

    public bool TrySkipAhead(FetchedPartition fetched, Action<FetchedPartition> ended)
    {
        Partition partition = fetched.Partition;
        if (!partition.Log.Options.IsTiered || !SkipsAll(partition) || partition.View.Isr.Contains(services.BrokerId))
        {
            return false;
        }

        SkipAheadAsync(fetched, isMoved: false, ended).OwnedBy(services.OnFatalError);
        return true;
    }

    private bool SkipsAll(Partition partition) =>
        partition.Log.LogStartOffset == partition.Log.LogEndOffset && services.Options().FollowerStartsAtLastTiered;

    private async Task SkipAheadAsync(FetchedPartition fetched, bool isMoved, Action<FetchedPartition> ended)
    {
        using CancellationTokenSource patience = new(TimeSpan.FromMilliseconds(PatienceMs), services.Time);
        CancellationToken limit = isMoved ? services.Stopping : patience.Token;
        Backoff backoff = new(services.Time, FirstPauseMs, MaxPauseMs) { TimeoutMs = PatienceMs };
        ObjectStoreException? error;
        bool isDone = false;
        do
        {
            FollowerStart attempt = new(fetched, services, limit);
            error = await services.AttemptAsync(
                async () => isDone = await attempt.RunAsync(SkipsAll(fetched.Partition)).WaitAsync(limit));
            if (error is not null)
            {
                services.Stats.Add(fetched.Partition.TopicPartition.Topic, TierCounter.BuildStateErrors);
            }
        }
        while (!isDone && !fetched.IsRemoved && !services.Stopping.IsCancellationRequested
            && await backoff.WaitAsync());

        string name = $"{fetched.Partition.TopicPartition}: the start from the store";
        string cause = $"{name} failed: {error?.Message}";
        services.Conditions.Report(TierConditions.Task, name, error is null ? null : new(cause)
        {
            PatienceMs = 0,
            IsGone = () => fetched.IsRemoved || fetched.IsCaughtUp,
        });
        ended(fetched);
    }
}
