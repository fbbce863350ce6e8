using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>Follows all partitions of the catalog's topic, with one parked fetch at each leader. Thread-safe.</summary>
/// <param name="receive">Takes a partition's part of a response, and returns false if it has failed.</param>
internal sealed class CatalogReader(
    CatalogServices services, CatalogState state, CatalogTopic topic,
    Func<CatalogCursor, FetchResponse.PartitionData, Task<bool>> receive)
{
    private const int WaitMs = 10_000;
    private const int MaxBytes = 1024 * 1024;

    private readonly Lock _lock = new();

    private readonly BrokerRequests _brokers =
        new(services.Peers, "remote-metadata-reads", TimeSpan.FromMilliseconds(2 * WaitMs));

    // For each broker for which FollowAsync runs, the cursors in the last fetch to that broker.
    private readonly Dictionary<int, List<CatalogCursor>> _fetched = [];
    private bool _isStopped;

    /// <summary>Adapts the fetches to new leaders and new cursors.</summary>
    public void Refresh()
    {
        lock (_lock)
        {
            TopicImage? image = _isStopped ? null : topic.ForLookups?.Image;
            IEnumerable<PartitionRegistration> partitions = image?.Partitions.Values ?? [];
            foreach (int broker in partitions.Where(one => one.HasLeader).Select(one => one.Leader).Distinct())
            {
                if (_fetched.TryAdd(broker, []))
                {
                    services.Start(() => FollowAsync(broker));
                }
                else if (_fetched[broker] is [_, ..] fetched && LedBy(broker, image).Except(fetched).Any())
                {
                    // The broker now leads a partition that the parked fetch does not ask for. Close the connection,
                    // because that fetch would otherwise stay parked until its wait ends.
                    fetched.Clear();
                    _brokers.ChannelTo(broker)?.Disconnect();
                }
            }
        }
    }

    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
            foreach (int broker in _fetched.Keys)
            {
                _brokers.ChannelTo(broker)?.Disconnect();
            }
        }
    }

    private static FetchRequest NewRequest(TopicImage image, List<CatalogCursor> cursors, bool waits)
    {
        FetchRequest.FetchTopic wanted = new() { Topic = image.Name, TopicId = image.Id };
        wanted.Partitions.AddRange(cursors.Select(cursor => new FetchRequest.FetchPartition
        {
            Partition = cursor.Partition,
            CurrentLeaderEpoch = image.Partitions[cursor.Partition].LeaderEpoch,
            FetchOffset = cursor.Position.Offset,
            LastFetchedEpoch = cursor.Position.Epoch,
            PartitionMaxBytes = MaxBytes,
        }));
        return new() { MaxWaitMs = waits ? WaitMs : 0, MinBytes = 1, MaxBytes = MaxBytes, Topics = [wanted] };
    }

    private static FetchResponse.PartitionData DataOf(FetchResponse? response, int partition) => response switch
    {
        null => new() { ErrorCode = ErrorCode.NetworkException },
        { Responses: [var only] } when only.Partitions.Find(data => data.PartitionIndex == partition) is { } data =>
            data,
        _ => PeerMessages.DataOf(new FetchResponse { ErrorCode = response.ErrorCode }),
    };

    private IEnumerable<CatalogCursor> LedBy(int broker, TopicImage? image)
    {
        for (int home = 0; image is not null && home < state.PartitionCount; home++)
        {
            if (state.CursorOf(home) is { } cursor && cursor.TopicId == image.Id
                && image.Partitions[home].Leader == broker)
            {
                yield return cursor;
            }
        }
    }

    private async Task FollowAsync(int broker)
    {
        Backoff? backoff = null;
        while (Fetch(broker, hasFailed: backoff is not null) is var (cursors, fetch))
        {
            FetchResponse? response = await fetch;
            bool hasSucceeded = true;
            foreach (CatalogCursor cursor in cursors)
            {
                hasSucceeded &= await receive(cursor, DataOf(response, cursor.Partition));
            }

            backoff = hasSucceeded ? null : backoff ?? services.NewBackoff();
            if (backoff is not null)
            {
                await backoff.WaitAsync();
            }
        }
    }

    /// <summary>Sends the next fetch. Returns null, and ends the loop, if the broker leads nothing.</summary>
    private Tuple<List<CatalogCursor>, Task<FetchResponse?>>? Fetch(int broker, bool hasFailed)
    {
        lock (_lock)
        {
            TopicImage? image = _isStopped ? null : topic.ForLookups?.Image;
            List<CatalogCursor> cursors = [.. LedBy(broker, image)];
            if (cursors.Count == 0)
            {
                _fetched.Remove(broker);
                return null;
            }

            // Do not let the broker park the fetch if a cursor is new or the last fetch has failed. Only a response
            // confirms the cursor's position or clears the failure.
            FetchRequest request = NewRequest(image!, cursors, !hasFailed && cursors.SequenceEqual(_fetched[broker]));
            _fetched[broker] = [.. cursors];
            return Tuple.Create(cursors, _brokers.FetchAsync(broker, request));
        }
    }
}
