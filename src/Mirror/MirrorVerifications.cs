using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Comparing;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror;

/// <summary>The comparisons that run on this node. One can take hours, so its sender repeats the command, and each
/// response has the progress. Thread-safe.</summary>
internal sealed class MirrorVerifications(KafkaNode node, MirrorLogins logins, TimeProvider time)
{
    private static readonly TimeSpan ResponseTime = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<long, (ComparisonRun Run, Task Work, WriteWatch Watch)> _runs = [];

    /// <summary>Begins the run of a command unless it is known, and describes it.</summary>
    /// <exception cref="MirrorException">The comparison has failed as a whole.</exception>
    public async Task<MirrorResult> ContinueAsync(MirrorDefinition mirror, MirrorCommand command)
    {
        (ComparisonRun run, Task work) = Find(mirror, command);
        await Task.WhenAny(work, Task.Delay(ResponseTime, time));
        bool isDone = work.IsCompleted && !work.IsCanceled;
        await (isDone ? work : Task.CompletedTask);
        return new() { Verification = run.Report(isDone) };
    }

    /// <summary>Returns the watch that the comparison before a promotion has begun, or else a new one.</summary>
    public WriteWatch WatchFor(MirrorCommand promotion)
    {
        lock (_lock)
        {
            return _runs.TryGetValue(promotion.RunId, out var known) && known.Work.IsCompleted
                ? known.Watch
                : new(time);
        }
    }

    private (ComparisonRun Run, Task Work) Find(MirrorDefinition mirror, MirrorCommand command)
    {
        lock (_lock)
        {
            foreach (long id in _runs.Where(one => one.Value.Run.IsAbandoned || one.Value.Work.IsCanceled)
                .Select(one => one.Key).ToList())
            {
                _runs.Remove(id);
            }

            if (!_runs.TryGetValue(command.RunId, out var known))
            {
                ComparisonRun run = new(time, command.TimeoutMs);
                WriteWatch watch = new(time);
                _runs[command.RunId] = known = (run, RunAsync(mirror, command, run, watch), watch);
            }

            return (known.Run, known.Work);
        }
    }

    private async Task RunAsync(MirrorDefinition mirror, MirrorCommand command, ComparisonRun run, WriteWatch watch)
    {
        TopicPattern chosen = new(command.Topics);
        await node.Environment.OtherThread;
        await using SourceReader source = new(
            logins.Read(mirror.Servers, node.Image.Mirrors.LoginOf(mirror.Name)),
            TimeSpan.FromMilliseconds(run.PatienceMs));
        SyncRound round = SyncRound.Of(node, mirror, source, default) with { Promoted = chosen.Matches };
        List<VerifyFinding> uncopied = await FindUncopiedAsync(round, chosen);
        LateWrites late = new(node, mirror);
        await late.CompareAsync(round);
        uncopied.AddRange(late.Uncopied.Where(one => chosen.Matches(one.Topic)));

        // After a failure, a promotion begins the watch itself.
        await watch.LookAsync(round)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        string[] names =
        [
            .. new MirroredTopics(node.Image, mirror.Name).Own.Select(topic => topic.Name),
            .. uncopied.Select(one => one.Topic),
        ];
        if (!Array.Exists(names, chosen.Matches) || chosen.Unmatched(names).Count > 0)
        {
            throw new MirrorException(ErrorCode.InvalidRequest, chosen.Text is null
                ? $"Mirror '{mirror.Name}' has no topic"
                : $"A part of '{chosen.Text}' matches no topic of mirror '{mirror.Name}'. It must match a whole name");
        }

        var byClosed = new MirroredTopics(node.Image, mirror.Name).Own.Where(topic => chosen.Matches(topic.Name))
            .ToLookup(topic => topic.State.IsClosed, topic => topic.Name);
        HashSet<string> done = command.IsBeforePromotion && byClosed.Contains(true) ? [.. byClosed[false]] : [];
        run.Add(uncopied.Where(one => !done.Contains(one.Topic)));
        HashSet<string> compacted = await FindCompactedAsync(source, names.Where(IsCompared).Distinct());
        await node.Mirrors().CompareAsync(mirror.Name, IsCompared, compacted, run);

        bool IsCompared(string topic) => chosen.Matches(topic) && !done.Contains(topic);
    }

    /// <summary>A source that does not tell its configs gets the stricter comparison, by offset.</summary>
    private static async Task<HashSet<string>> FindCompactedAsync(SourceReader source, IEnumerable<string> topics) =>
    [
        .. from topic in await source.ConfigsAsync(topics, default)
           where topic.Value.IsOk
           from entry in topic.Value.Value
           where ForeignLog.MeansCompaction(entry.Name, entry.Value)
           select topic.Key,
    ];

    /// <summary>Asks the source for the topics and partitions that the mirror should have, and has not.</summary>
    private async Task<List<VerifyFinding>> FindUncopiedAsync(SyncRound round, TopicPattern chosen)
    {
        var topics = await round.ReadSourceAsync(null);
        MetadataImage image = node.Image;
        MirroredTopics ours = new(image, round.Mirror.Name);
        return
        [
            .. from topic in topics
               let name = topic.Name!
               where !round.Notes.HasEnded && chosen.Matches(name) && round.Pattern.Matches(name)
               let copy = ours.Find(name)
               where copy?.IsClosed ?? !CopyOrigins.ComesFrom(topic, round.OwnCluster)
               let count = copy is null ? 0 : image.Topics.ById[copy.TopicId].Partitions.Count
               where count < topic.Partitions.Count
               select new VerifyFinding(name, -1, -1, -1, VerifyStates.Missing, count == 0
                   ? "the mirror has no copy of this topic"
                   : $"the copy has {count} of {topic.Partitions.Count} partitions"),
        ];
    }
}
