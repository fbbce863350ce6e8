using System.Collections.Concurrent;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Records;

/// <summary>The route that replays dead letters. It stores its progress in the same group as the CLI's command, so each
/// continues where the other has stopped.</summary>
internal sealed class DeadLetterRoutes(AdminServices services)
{
    private readonly ConcurrentDictionary<string, bool> _running = new();

    public IEnumerable<AdminRoute> Routes =>
    [
        new("POST", "/v1/topics/{topic_name}/dead-letters:replay", Right.ReadTopic,
            "Writes the dead letters that were not replayed yet to their original partitions.", ReplayAsync)
        {
            Response = AdminJson.Default.ReplayResult,
            Query =
            [
                new("partition", "integer", "Read only this partition."),
                new("offset", "integer", "With partition: replay only this dead letter, and store no progress."),
                new("to", "string", "Write to this topic instead of the original one."),
                new("max_records", "integer", "The maximum number of dead letters (default 100, maximum 1000)."),
                new("progress_group", "string", "The group that stores the progress (default kraftsharp-replay)."),
                AdminQuery.TopicId,
                AdminQuery.DryRun,
                EffectReview.Force,
            ],
        },
    ];

    private async ValueTask<AdminResponse> ReplayAsync(AdminCall call)
    {
        TopicImage topic = services.In(call).Topic(services.Image);
        int partition = (int)call.QueryLong("partition", -1, 0, topic.Partitions.Count - 1);
        long offset = call.QueryLong("offset", -1);
        if (offset >= 0 && partition < 0)
        {
            throw AdminHttpException.BadRequest("offset needs partition");
        }

        string? target = call.Query("to");
        if (target is not null)
        {
            call.Caller.Require(AclOperation.Write, AclResourceType.Topic, target);
            if (services.Kafka.Topic(target).Name == topic.Name)
            {
                throw AdminHttpException.BadRequest("to must not be the dead letter topic itself");
            }

            call.Review(TopicEffects.OfWrite(target));
        }

        DeadLetterCopier copier = new(services, target, call);
        List<ReplayedLetter> letters = [];
        long remaining = 0;
        if (!_running.TryAdd(topic.Name, true))
        {
            throw new AdminHttpException(409, 40901, $"A replay of {topic.Name} is in progress");
        }

        try
        {
            if (offset >= 0)
            {
                ConsumerRecord letter = await copier.ReadAsync(new(topic.Name, partition), offset, call.Budget.Memory);
                letters.Add(await copier.CopyAsync(letter));
            }
            else
            {
                int[] indexes = partition < 0 ? [.. Enumerable.Range(0, topic.Partitions.Count)] : [partition];
                remaining = await ReplayNewAsync(call, [.. indexes.Select(it => (topic.Name, it))], copier, letters);
            }
        }
        finally
        {
            _running.TryRemove(topic.Name, out _);
        }

        int replayed = letters.Count(letter => letter.Error is null);
        return AdminResponse.Ok(
            new ReplayResult(replayed, letters.Count - replayed, remaining, letters), AdminJson.Default.ReplayResult);
    }

    /// <returns>The number of offsets that are left.</returns>
    private async Task<long> ReplayNewAsync(
        AdminCall call, (string Topic, int Index)[] partitions, DeadLetterCopier copier, List<ReplayedLetter> letters)
    {
        string group = call.Query("progress_group") ?? ReplayProgress.DefaultGroup;
        int max = (int)call.QueryLong("max_records", 100, 1, 1000);
        var commits = await services.Groups.CommittedAsync(group);
        var starts = await services.Offsets.ListAsync(partitions, OffsetCalls.Earliest);
        var ends = await services.Offsets.ListAsync(partitions, OffsetCalls.Latest);
        if (Math.Min(starts.Count, ends.Count) < partitions.Length)
        {
            throw AdminHttpException.Of(ErrorCode.LeaderNotAvailable, null);
        }

        var all = partitions.ToDictionary(
            it => it, it => new ReplayProgress(starts[it], commits.GetValueOrDefault(it), ends[it]));
        await CommitAsync(); // fails before the first copy if the group cannot store the progress
        try
        {
            foreach (((string topic, int index), ReplayProgress progress) in all)
            {
                // The loop also ends if a page makes no progress, which happens at an open transaction.
                for (long before = -1; before < progress.Next && progress.Remaining > 0 && letters.Count < max;)
                {
                    before = progress.Next;
                    using MemoryLease memory = call.Budget.NewLease();
                    var page = await copier.ReadPageAsync(
                        new(topic, index), before, max - letters.Count, onlyCommitted: true, memory);
                    foreach (ConsumerRecord letter in page.Records.TakeWhile(it => progress.Includes(it.Offset)))
                    {
                        call.Aborted.ThrowIfCancellationRequested();
                        letters.Add(await copier.CopyAsync(letter));
                        progress.Advance(letter.Offset + 1);
                    }

                    progress.Advance(page.NextOffset);
                }
            }
        }
        finally
        {
            await CommitAsync();
        }

        return all.Values.Sum(progress => progress.Remaining);

        Task CommitAsync() => call.IsDryRun
            ? services.Groups.CheckCommitAsync(group, call.Caller)
            : services.Groups.CommitAsync(group, all.Select(entry => (entry.Key, entry.Value.ToStore)));
    }
}
