using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using Offsets = System.Collections.Generic.IReadOnlyDictionary<KRaftSharp.Client.TopicPartition, long>;

namespace KRaftSharp.Operations.Resetting;

/// <summary>The old and new offsets of a reset, and what its caller may not expect.</summary>
/// <param name="Before">All offsets of the group, also those that stay.</param>
/// <param name="After">The offsets to commit, in the order of the request.</param>
internal sealed record PlannedReset(
    Offsets Before, IReadOnlyList<KeyValuePair<TopicPartition, long>> After, IReadOnlyList<Effect> Effects);

/// <summary>Checks and plans an offset reset for the CLI and for HTTP: it chooses the partitions, checks the time, and
/// finds the new offsets. It changes nothing.</summary>
internal sealed class GroupReset
{
    private const long Earliest = -2;
    private const long Latest = -1;
    private const int MaxNamed = 5;

    // Kafka did not exist in the year 2000, so a record is older than this only if its producer has chosen the
    // timestamp.
    private static readonly DateTimeOffset OldestTime = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(1);

    private readonly IResetCluster _cluster;
    private readonly ResetRequest _request;
    private readonly List<Effect> _effects = [];

    private GroupReset(IResetCluster cluster, ResetRequest request) => (_cluster, _request) = (cluster, request);

    /// <exception cref="RefusalException">A part of the request cannot be done, so none may be.</exception>
    public static Task<PlannedReset> PlanAsync(IResetCluster cluster, ResetRequest request, DateTimeOffset now) =>
        new GroupReset(cluster, request).PlanAsync(now);

    /// <summary>Looks up the logs, and finds the new offsets of partitions that exist.</summary>
    public static async Task<ResetPlan<TopicPartition>> LocateAsync(
        IResetCluster cluster, Dictionary<TopicPartition, ResetTarget> targets, Offsets committed)
    {
        Offsets? atTime = targets.Values.FirstOrDefault().Timestamp is { } time
            ? await cluster.ListOffsetsAsync(targets.Keys, time)
            : null;
        return OffsetReset.Plan(
            targets, committed, await cluster.ListOffsetsAsync(targets.Keys, Earliest),
            await cluster.ListOffsetsAsync(targets.Keys, Latest), atTime);
    }

    private static string Names<T>(IReadOnlyCollection<T> items) => string.Join(", ", items.Take(MaxNamed))
        + (items.Count > MaxNamed ? $" and {items.Count - MaxNamed} more" : "");

    private static Offsets RequireComplete(string id, GroupOffsets group) => group.IsComplete
        ? group.Committed
        : throw new RefusalException(
            ErrorCode.CoordinatorNotAvailable, $"nothing was reset: some offsets of group '{id}' cannot be read now",
            "try again");

    private async Task<PlannedReset> PlanAsync(DateTimeOffset now)
    {
        GroupOffsets? group = await _cluster.FindGroupAsync(_request.Group);
        Offsets before = group?.Committed ?? new Dictionary<TopicPartition, long>();
        Offsets? given = _request.SourceGroup is { } source ? await OffsetsOfAsync(source) : _request.Offsets;
        if (group is not null && given is null && (_request.Topics is null || _request.Target.Kind == ResetKind.Shift))
        {
            RequireComplete(_request.Group, group);
        }

        Dictionary<TopicPartition, ResetTarget> targets = await ChooseAsync(before, given);
        string[] known = group is not null
            ? [_request.Group]
            : [.. (await _cluster.ListGroupsAsync()).Where(id => id != _request.SourceGroup)];
        if (targets.Count == 0)
        {
            return new(before, [], [.. _effects, OfNoPartitions(known, hasOffsets: before.Count > 0)]);
        }

        ResetPlan<TopicPartition> plan = await LocateAsync(_cluster, targets, before);
        RequireAll(plan);
        if (_request.Target is { Kind: ResetKind.Time, Value: var ms })
        {
            await CheckTimeAsync(ms, now, targets.Keys);
        }

        KeyValuePair<TopicPartition, long>[] after =
            [.. targets.Keys.Select(one => KeyValuePair.Create(one, plan.Offsets[one].Offset))];
        string[] limited =
        [
            .. from one in targets
               let offsets = plan.Offsets[one.Key]
               where one.Value.Kind is ResetKind.Offset or ResetKind.Shift && offsets.Offset != offsets.Wanted
               select $"{one.Key} gets {offsets.Offset} instead of {offsets.Wanted}",
        ];
        if (limited.Length > 0)
        {
            _effects.Add(Effect.Notice($"An offset outside the log becomes its nearest end: {Names(limited)}."));
        }

        TopicPartition[] forgetting = group is { IsShare: true } ? await FindForgettingAsync(before, after) : [];
        if (forgetting.Length > 0)
        {
            _effects.Add(Effect.Notice(
                $"In {Names(forgetting)}, the share group gets all records from the new start offset on, also those "
                + "that it has acknowledged. Their delivery counts start again."));
        }

        bool moves = forgetting.Length > 0 || after.Except(before).Any();
        _effects.AddRange(GroupEffects.OfReset(_request.Group, known, moves));
        return new(before, after, _effects);
    }

    /// <summary>Returns the partitions in which a share group repeats more than its offsets show. It can have finished
    /// any record after its start offset, and a reset erases that knowledge even if the offset stays.</summary>
    private async Task<TopicPartition[]> FindForgettingAsync(Offsets before, KeyValuePair<TopicPartition, long>[] after)
    {
        Offsets ends = await _cluster.ListOffsetsAsync([.. after.Select(one => one.Key)], Latest);
        return
        [
            .. from one in after
               where before.TryGetValue(one.Key, out long start)
                   && Math.Max(start, one.Value) < ends.GetValueOrDefault(one.Key, long.MaxValue)
               select one.Key,
        ];
    }

    private async Task CheckTimeAsync(long ms, DateTimeOffset now, IReadOnlyCollection<TopicPartition> partitions)
    {
        // A number that looks like Unix seconds or a date is refused as a mistake. But some producers stamp their
        // records with seconds or with a counter, so the number is accepted if the partitions have such timestamps.
        if (_request.IsTimeANumber && UnixTime.Mistake(ms) is { } mistake
            && !(ms < OldestTime.ToUnixTimeMilliseconds() && await HasOldTimestampsAsync(partitions)))
        {
            throw new RefusalException(
                ErrorCode.InvalidRequest, $"invalid time {ms}: {mistake}", "give the time in Unix milliseconds");
        }

        DateTimeOffset time = DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(ms, 0));
        string text = time.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
        if (time > now + ClockMargin)
        {
            _effects.Add(Effect.Notice($"The time {text} is in the future, so the group skips all older records."));
        }
        else if (ms != 0 && time < OldestTime)
        {
            _effects.Add(Effect.Notice($"The time is {text}, so the group repeats all later records."));
        }
    }

    /// <summary>Returns true if some partition begins with a record from before <see cref="OldestTime"/>.</summary>
    private async Task<bool> HasOldTimestampsAsync(IReadOnlyCollection<TopicPartition> partitions)
    {
        Offsets first = await _cluster.ListOffsetsAsync(partitions, timestamp: 0);
        Offsets firstRecent = await _cluster.ListOffsetsAsync(partitions, OldestTime.ToUnixTimeMilliseconds());
        return first.Any(one => one.Value >= 0 && firstRecent.GetValueOrDefault(one.Key, one.Value) != one.Value);
    }

    private async Task<Offsets> OffsetsOfAsync(string source) =>
        await _cluster.FindGroupAsync(source) is { } group && RequireComplete(source, group) is { Count: > 0 } offsets
            ? offsets
            : throw new RefusalException(
                ErrorCode.GroupIdNotFound, $"group '{source}' has no offsets to copy",
                SimilarNames.Hint(source, (await _cluster.ListGroupsAsync()).Except([source]))
                ?? "name the group to change first, and then the group with the offsets");

    private async Task<Dictionary<TopicPartition, ResetTarget>> ChooseAsync(Offsets before, Offsets? given)
    {
        IEnumerable<string> names = _request.Topics?.Select(one => one.Topic)
            ?? (given ?? before).Keys.Select(one => one.Topic);
        IReadOnlyDictionary<string, int> counts = await _cluster.CountPartitionsAsync([.. names.Distinct()]);
        TopicPartition[] chosen = (_request.Topics, _request.Offsets) switch
        {
            ({ } topics, _) => [.. topics.SelectMany(one => Named(one.Topic, one.Partitions, counts)).Distinct()],
            (_, { } offsets) => [.. offsets.Keys.SelectMany(one => Named(one.Topic, [one.Partition], counts))],
            _ => Stored(given ?? before, counts),
        };
        if (_request.Partitions is { } numbers)
        {
            chosen = Filter(chosen, numbers, counts);
        }
        else if (_request.Topics is null && given is null)
        {
            _effects.AddRange(GroupEffects.OfResetWithoutTopics(
                _request.Target, chosen.Select(one => one.Topic), topic => counts[topic]));
        }

        if (given is null)
        {
            return chosen.ToDictionary(one => one, _ => _request.Target);
        }

        CheckLacking([.. (_request.Topics is null ? before.Keys : chosen).Except(given.Keys)]);
        return chosen.Where(given.ContainsKey)
            .ToDictionary(one => one, one => new ResetTarget(ResetKind.Offset, given[one]));
    }

    private static IEnumerable<TopicPartition> Named(
        string topic, int[]? numbers, IReadOnlyDictionary<string, int> counts)
    {
        int count = counts[topic] > 0 ? counts[topic] : throw RefusalException.OfTopic(topic);
        return (numbers ?? Enumerable.Range(0, count)).Select(number => (uint)number < count
            ? new TopicPartition(topic, number)
            : throw RefusalException.OfPartition(topic, count, number));
    }

    /// <summary>Returns the partitions with an offset, except those that have been deleted since.</summary>
    private TopicPartition[] Stored(Offsets offsets, IReadOnlyDictionary<string, int> counts)
    {
        ILookup<bool, TopicPartition> exists = offsets.Keys.OrderBy(one => one.Topic, StringComparer.Ordinal)
            .ThenBy(one => one.Partition).ToLookup(one => one.Partition < counts[one.Topic]);
        if (exists[false].ToArray() is [_, ..] gone)
        {
            _effects.Add(Effect.Notice($"The reset leaves out partitions that no longer exist: {Names(gone)}."));
        }

        return [.. exists[true]];
    }

    /// <summary>Keeps only the partitions with the given numbers. Topics have different numbers of partitions, so a
    /// number is refused only if none of the topics has it.</summary>
    private TopicPartition[] Filter(
        TopicPartition[] chosen, IReadOnlyList<int> numbers, IReadOnlyDictionary<string, int> counts)
    {
        HashSet<int> wanted = [.. numbers];
        if (chosen.Length > 0 && counts.MaxBy(one => one.Value) is var (largest, count)
            && wanted.Where(number => (uint)number >= count).ToArray() is [var missing, ..])
        {
            throw RefusalException.OfPartition(largest, count, missing);
        }

        TopicPartition[] kept = [.. chosen.Where(one => wanted.Contains(one.Partition))];
        ILookup<string, int> found = kept.ToLookup(one => one.Topic, one => one.Partition);
        IEnumerable<string> topics = chosen.Select(one => one.Topic).Distinct();
        foreach (string topic in topics.Where(one => found[one].Count() < wanted.Count).Take(MaxNamed))
        {
            _effects.Add(Effect.Notice(
                $"In topic '{topic}', the reset leaves out partition {Names([.. wanted.Except(found[topic])])}, "
                + (_request.Topics is null ? "where the group has no offset." : "which does not exist.")));
        }

        return kept;
    }

    /// <param name="lacking">The partitions of the request, or else of the group, that have no given offset.</param>
    private void CheckLacking(TopicPartition[] lacking)
    {
        if (lacking.Length > 0 && _request.SourceGroup is { } source)
        {
            throw new RefusalException(
                ErrorCode.None, $"nothing was reset: group '{source}' has no offset for {string.Join(", ", lacking)}",
                "name only the other partitions after the group id, such as orders:0,1");
        }

        if (lacking.Length > 0 && _request.Topics is not null)
        {
            _effects.Add(Effect.Notice($"The reset leaves out {Names(lacking)}, for which no offset is given."));
        }
    }

    /// <summary>Judges a request that selects no partition. A script may do that on purpose, as with an empty list of
    /// topics, and gets a warning. A reset of a whole group without offsets is refused, because the group's id is then
    /// probably mistyped.</summary>
    private Effect OfNoPartitions(string[] known, bool hasOffsets) =>
        _request.Offsets is null && (hasOffsets || _request.Topics is not null)
        ? Effect.Nothing(_request.Group, "Nothing moves: the request selects no partition.")
        : throw new RefusalException(
            ErrorCode.GroupIdNotFound, $"group '{_request.Group}' has no offsets to reset",
            (known.Contains(_request.Group) ? null : SimilarNames.Hint(_request.Group, known))
            ?? "name its topics, or check the group with 'kraftsharp groups list'");

    private static void RequireAll(ResetPlan<TopicPartition> plan)
    {
        if (plan.Leaderless.Count > 0)
        {
            throw new RefusalException(
                ErrorCode.LeaderNotAvailable,
                $"nothing was reset: there is no leader for {string.Join(", ", plan.Leaderless)}",
                "start their brokers, or name only the other partitions");
        }

        if (plan.Uncommitted.Count > 0)
        {
            throw new RefusalException(
                ErrorCode.None, $"the group has no committed offset for {string.Join(", ", plan.Uncommitted)}",
                "reset to the earliest or latest record, to an offset or to a time instead");
        }
    }
}
