using System.Buffers;
using System.Runtime.InteropServices;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Reads the partitions of one fetch within its size limits and builds the response. Not thread-safe.
/// </summary>
/// <remarks>A <see cref="FetchOperation"/> uses it in each of its runs: <see cref="Prepare"/> chooses the partitions
/// and their order, and <see cref="TryRead"/> reads them until the response is full. The first partition with records
/// gets one whole batch even if that exceeds the limits, so a large batch cannot stop a client.</remarks>
internal sealed class FetchReader(
    FetchPlan plan, FetchParameters fetch, FetchSessionCache sessions, PartitionServices services)
{
    /// <summary>The most bytes of old records that go into a follower's response together with new ones. Producers with
    /// acks=all wait for that response, so it must stay small.</summary>
    private const int BacklogShareBytes = 1024 * 1024;

    private long? _pauseMs;

    // The index of a follower's first entry that is behind the high watermark.
    private int _backlogFrom = int.MaxValue;

    /// <summary>The time after which a throttled replica may be read, if it has to pause only briefly.</summary>
    public long? PauseMs => _pauseMs;

    /// <summary>The owners of the records in the response.</summary>
    public List<IDisposable> Leases { get; } = [];

    /// <summary>The reads of this fetch from tiered storage, or null until it meets a partition that needs one. The
    /// object is kept as the first of the leases, so that other fetches need no field for it.</summary>
    public RemoteParts? Remote => Leases is [RemoteParts parts, ..] ? parts : null;

    /// <summary>The partitions in the order of reading. The idle partitions of a session are left out, because a
    /// session can have thousands.</summary>
    private List<FetchEntry> Entries { get; set; } = plan.Session.ReadList;

    private bool IsFollowerSession => fetch.IsFollower && plan.IsIncremental;

    /// <summary>Chooses the partitions of the next read. Returns true if that read may wait for the disk.</summary>
    public bool Prepare()
    {
        List<FetchEntry> active = plan.Session.ActiveEntries(services.NowMs, services.Options.ReplicaLagTimeMaxMs);
        plan.Session.WatchActive();
        Entries.Clear();
        foreach (FetchEntry entry in active)
        {
            if (!entry.IsIdle)
            {
                Entries.Add(entry);
            }
        }

        Entries = InReadOrder(Entries);
        if (fetch.IsFollower)
        {
            PutBacklogLast();
        }

        foreach (FetchEntry entry in Entries)
        {
            if (entry.Partition is not null && EntryReader.ReaderOf(entry, fetch).NeedsDisk(entry.FetchOffset))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the response, or null if the fetch has to wait for more records.</summary>
    /// <param name="mayWait">False if the request does not wait for new records. It still waits for the store.</param>
    public FetchResponse? TryRead(bool mayWait, bool isExpired)
    {
        Remote?.NextRound();
        int minBytes = mayWait && !isExpired ? Math.Min(fetch.MinBytes, fetch.MaxBytes) : 0;
        if (minBytes > 1 && !IsWorthReading(minBytes))
        {
            return null;
        }

        FetchResult[] results = ArrayPool<FetchResult>.Shared.Rent(Entries.Count);
        try
        {
            long bytes = ReadAll(results, out bool isUrgent);
            if (!isUrgent && !isExpired && MustWait(results, lacksBytes: bytes == 0 && minBytes > 0))
            {
                return null;
            }

            if (isExpired)
            {
                Remote?.Expire();
            }

            // A throttled client gets no partitions. Its session is unchanged, so its next fetch reads them again.
            return fetch.Admit?.Invoke(bytes) is > 0 and int throttleMs
                ? new FetchResponse { SessionId = plan.Session.Id, ThrottleTimeMs = throttleMs }
                : BuildResponse(results);
        }
        finally
        {
            for (int i = 0; i < Entries.Count; i++)
            {
                results[i].Lease?.Dispose();
                results[i] = default;
            }

            ArrayPool<FetchResult>.Shared.Return(results);
        }
    }

    private static List<FetchEntry> InReadOrder(List<FetchEntry> entries)
    {
        entries.Sort(static (one, other) => one.ReadOrder.CompareTo(other.ReadOrder));
        return UnknownLast(entries);
    }

    /// <summary>Moves unknown partitions to the end, where Kafka's responses have them.</summary>
    private static List<FetchEntry> UnknownLast(List<FetchEntry> entries) =>
        entries.Exists(static entry => entry.IsUnknownOrOffline)
            ? [.. entries.OrderBy(static entry => entry.IsUnknownOrOffline)
                .ThenBy(static entry => entry.LookupError != ErrorCode.UnknownTopicId)]
            : entries;

    /// <summary>Moves the partitions in which the follower is behind the high watermark to the end, so that those for
    /// which producers wait are read first. Our followers ask for the two kinds with separate fetchers, but those of
    /// Apache Kafka ask for both at once.</summary>
    private void PutBacklogLast()
    {
        _backlogFrom = int.MaxValue;
        if (Entries.Exists(IsBehind))
        {
            ILookup<bool, FetchEntry> behind = Entries.ToLookup(IsBehind);
            (Entries, _backlogFrom) = ([.. behind[false], .. behind[true]], behind[false].Count());
        }

        static bool IsBehind(FetchEntry entry) => entry.FetchOffset < entry.Partition?.HighWatermark;
    }

    /// <summary>True if a follower that may serve consumers lacks the current high watermark (KIP-392). Without
    /// rack-aware reads it arrives with the next records, which saves a round trip for each append.</summary>
    private bool NeedsHighWatermark(FetchEntry entry) => services.Options.HasRackAwareReads && IsFollowerSession
        && entry.Partition!.HighWatermark != entry.Sent.HighWatermark;

    /// <summary>Decides whether the fetch stays parked. With reads from tiered storage, a response that has local
    /// records does not wait for the store, and one with remote records does not wait for MinBytes.</summary>
    private bool MustWait(FetchResult[] results, bool lacksBytes)
    {
        if (Remote is not { } remote || (remote.Gates.Count == 0 && !remote.HasResult))
        {
            return lacksBytes;
        }

        return remote.MustWait
            && Array.FindIndex(results, 0, Entries.Count, static one => !one.IsRemote && !one.Records.IsEmpty) < 0;
    }

    /// <summary>Checks, without reading records, for enough bytes or an urgent result.</summary>
    private bool IsWorthReading(int minBytes)
    {
        long bytes = 0;
        foreach (FetchEntry entry in Entries)
        {
            if (entry.Partition is not { View: var view })
            {
                continue;
            }

            if (EntryReader.Check(entry, fetch, view, out var diverging) != ErrorCode.None || diverging is not null
                || entry.FetchOffset < entry.Partition.Log.LocalStartOffset
                || fetch.Selector?.Select(view, entry.FetchOffset) is not null || NeedsHighWatermark(entry))
            {
                return true;
            }

            bytes += EntryReader.ReaderOf(entry, fetch)
                .Measure(entry.FetchOffset, Math.Min(entry.MaxBytes, fetch.MaxBytes));
            if (bytes >= minBytes)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reads one result for each entry and returns the size of all records.</summary>
    private long ReadAll(FetchResult[] results, out bool isUrgent)
    {
        isUrgent = false;
        long bytes = 0, throttledBytes = 0;
        int? share = null;
        int reserved = _backlogFrom < Entries.Count ? Math.Clamp(fetch.MaxBytes / 4, 0, BacklogShareBytes) : 0;
        (long start, long limit) = (0, fetch.MaxBytes - reserved);
        for (int i = 0; i < Entries.Count; i++)
        {
            if (i == _backlogFrom)
            {
                (start, limit) = (bytes, bytes > 0 ? bytes + reserved : fetch.MaxBytes);
            }

            FetchEntry entry = Entries[i];
            if (entry.Partition is not { View: var view } partition)
            {
                results[i] = FetchResult.Failed(entry.LookupError);
                isUrgent |= !entry.IsUnknownOrOffline;
                continue;
            }

            bool isThrottled = HasThrottle(partition) && !view.Isr.Contains(fetch.ReplicaId);
            int maxBytes = (int)Math.Max(0, limit - bytes);
            bool minOneBatch = bytes == start;
            if (isThrottled)
            {
                // The throttle's share can be smaller than one batch, and in-sync partitions may always come first in
                // the response. So the first throttled partition gets a whole batch in any case, or it might never
                // advance.
                share ??= services.Throttle.TakeShare(services.NowMs, out _pauseMs);
                maxBytes = (int)Math.Clamp(share.Value - throttledBytes, 0, maxBytes);
                minOneBatch = share > 0 && throttledBytes == 0;
            }

            results[i] = EntryReader.Read(entry, fetch, maxBytes, minOneBatch);
            throttledBytes += isThrottled ? results[i].Records.Length : 0;
            isUrgent |= results[i].IsUrgent || NeedsHighWatermark(entry);
            if (results[i].IsRemote)
            {
                EntryReader.ReadRemote(entry, fetch, maxBytes, bytes == 0, Remote ?? AddRemote(), ref results[i]);
            }

            bytes += results[i].Records.Length;
            NoteIfIdle(entry, view, results[i]);
        }

        return bytes;
    }

    /// <summary>Marks a partition without news as idle, so that later reads skip it. That is not done while the
    /// consumer could be sent to a follower, because that can happen although the partition does not change.</summary>
    private void NoteIfIdle(FetchEntry entry, ReplicaView view, in FetchResult result)
    {
        bool isIdle = !result.IsNewFor(entry) && fetch.Selector?.MaySelect(view) != true;
        entry.IdleView = isIdle ? view : null;
        entry.IdleResult = isIdle && !plan.IsIncremental ? FetchResponses.PartitionOf(entry, result) : null;
    }

    private RemoteParts AddRemote()
    {
        RemoteParts parts = new(services.RemoteReads);
        Leases.Add(parts);
        return parts;
    }

    /// <summary>True if a replication throttle applies (KIP-73). It counts all followers, but delays only those that
    /// are out of sync.</summary>
    private bool HasThrottle(Partition partition) =>
        fetch.IsFollower && services.Throttle.Covers(partition.TopicPartition);

    private FetchResponse BuildResponse(FetchResult[] results)
    {
        var response = new FetchResponse();
        int next = plan.IsIncremental || Entries.Count == plan.Session.Count ? 0 : AddWithIdle(response, results);
        for (; next < Entries.Count; next++)
        {
            if (!plan.IsIncremental || results[next].IsNewFor(Entries[next]))
            {
                Add(response, Entries[next], ref results[next]);
            }
        }

        if (plan.WantsSession)
        {
            sessions.TryAdd(plan.Session, services.NowMs);
        }

        response.SessionId = plan.Session.Id;
        return response;
    }

    /// <summary>Adds the known partitions of a full fetch in the order of the request, each idle one with its last
    /// result. Returns the index of the first result that is left, which is of an unknown partition.</summary>
    private int AddWithIdle(FetchResponse response, FetchResult[] results)
    {
        int next = 0;
        List<FetchEntry> named = plan.Session.Named;
        for (int start = 0, end; start < named.Count; start = end)
        {
            end = start + 1;
            if (named[start].IsUnknownOrOffline)
            {
                continue;
            }

            if (next < Entries.Count && Entries[next] == named[start])
            {
                Add(response, Entries[next], ref results[next++]);
                continue;
            }

            FetchEntry? read = next < Entries.Count ? Entries[next] : null;
            while (end < named.Count && named[end] != read && !named[end].IsUnknownOrOffline
                && named[end].Key.HasTopicOf(named[start].Key))
            {
                end++;
            }

            FetchResponses.AddIdle(response, CollectionsMarshal.AsSpan(named)[start..end]);
            named[start].Partition!.Traffic.FetchedNothing(end - start);
        }

        return next;
    }

    private void Add(FetchResponse response, FetchEntry entry, ref FetchResult result)
    {
        FetchResponses.Add(response, entry, result);
        RecordSent(entry, result);
        if (result.Lease is { } lease)
        {
            Leases.Add(lease);
            result.Lease = null;
        }
    }

    /// <summary>Updates session, metrics and throttle for a result that goes into the response.</summary>
    private void RecordSent(FetchEntry entry, in FetchResult result)
    {
        // A client ignores the offsets that come with an error, and a follower those that come with a truncation.
        bool isIgnored = result.Error != ErrorCode.None || (fetch.IsFollower && result.Diverging is not null);
        entry.Sent = (isIgnored ? FetchEntry.NotSent : result.HighWatermark, result.LogStartOffset);
        if (result.Error != ErrorCode.None)
        {
            entry.Partition?.Traffic.FetchFailed(fetch.IsFollower);
            return;
        }

        entry.Partition!.Traffic.Fetched(result.Records.Length, fetch.IsFollower);
        if (result.Records.Length > 0)
        {
            if (plan.IsIncremental)
            {
                plan.Session.MoveToEnd(entry);
            }

            if (HasThrottle(entry.Partition))
            {
                services.Throttle.Record(result.Records.Length, services.NowMs);
            }
        }
    }
}
