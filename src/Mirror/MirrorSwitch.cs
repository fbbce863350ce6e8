using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror;

/// <summary>Runs one promotion, failover or deletion of a mirror. A promotion or a failover, called a switch, ends the
/// copying of some or all topics and opens them to producers. The command also makes the plan: the list of what is
/// copied, left out or lost.</summary>
/// <remarks>A call that changes nothing throws <see cref="MirrorException"/>. But if a loss in the plan refuses a
/// promotion, the result has the error together with the plan.</remarks>
internal sealed class MirrorSwitch(KafkaNode node, MirrorDefinition mirror, MirrorCommand command, TimeProvider time)
{
    // The last round may begin just before the deadline.
    private const int LastRoundMs = 2000;

    private readonly MirrorException _refusal =
        new(ErrorCode.PolicyViolation, "No topic was promoted, because the plan names a loss.");

    private readonly TopicPattern _pattern = new(command.Topics);
    private (Original Original, Destination Here)? _facts;

    private IEnumerable<(string Name, CopiedTopic State)> Topics => new MirroredTopics(node.Image, mirror.Name).Own
        .Where(topic => _pattern.Matches(topic.Name)).OrderBy(topic => topic.Name, StringComparer.Ordinal);

    private List<string> Closed => [.. Topics.Where(topic => topic.State.IsClosed).Select(topic => topic.Name)];

    private MirrorNotes Notes => new(node.Image.Mirrors, mirror.Name);

    // The command's timeout, plus the time for which WriteWatch must see no writes. Without that addition, a promotion
    // with a short timeout could never succeed.
    private int PromotionMs => command.TimeoutMs + WriteWatch.QuietMs;

    public async Task<MirrorResult> PromoteAsync(MirrorSync sync, WriteWatch watch)
    {
        CheckPattern();
        using ProgressDeadline limit = new(
            time, PromotionMs + LastRoundMs, command.TimeoutMs + MirrorCommand.OvertimeMs, () => sync.ProgressAtMs);
        bool hasPrepared = false;
        CopyPlan plan = Plan();
        IReadOnlyList<string> topics = Closed;
        try
        {
            if (!command.IsDryRun)
            {
                topics = await node.Mirrors().PromoteAsync(mirror.Name, _pattern.Matches, SyncAsync, PromotionMs);
            }
            else if (Topics.FirstOrDefault(topic => topic.State.Phase == CopyPhase.Stopped) is ({ } name, var state))
            {
                throw new MirrorException(ErrorCode.PolicyViolation, $"Topic {name} is stopped: {state.Reason}");
            }
            else if (topics.Count > 0)
            {
                await RetryAsync(PlanAsync);
                await (command.IsPlanOnly ? Task.CompletedTask : RehearseAsync(sync, watch, limit.Token));
                plan = Plan();
            }

            Check(plan); // without a closed topic, no round has run
        }
        catch (MirrorException error) when (error == _refusal || (command.IsDryRun && _facts is not null))
        {
            return Changed([], [], plan) with { Error = error.Error, Message = error.Message };
        }

        MirrorResult result = Changed([.. topics], [], plan);
        await (command.IsDryRun ? Task.CompletedTask : EndIfWholeAsync());
        return result;

        // The last call comes when the copies have caught up, so it sees each loss on the way there.
        async Task SyncAsync()
        {
            await WatchAsync(sync, hasPrepared ? watch.RequireQuietAsync : watch.LookAsync, limit.Token);
            await sync.CompleteAsync(_pattern.Matches, isLast: hasPrepared, limit.Token);
            await PlanAsync();
            hasPrepared = true;
        }

        async Task PlanAsync()
        {
            _facts ??= await sync.SurveyAsync(_pattern.Matches, limit.Token);
            Check(plan = Plan());
        }
    }

    public async Task<MirrorResult> FailoverAsync()
    {
        CheckPattern();
        HashSet<string> closed = [.. Closed];
        PlanItem[] ends =
        [
            .. (await node.Mirrors().DescribeAsync(mirror.Name)).Where(one => closed.Contains(one.Topic))
                .Select(MirrorGaps.AtFailover),
        ];
        List<PlanItem> applications = await new SwitchedApplications(node, closed).AtFailoverAsync();
        CopyPlan plan = Plan([.. ends, .. applications, .. MirrorGaps.Stored(Notes, closed.Contains)]);
        if (command.IsDryRun)
        {
            return CheckChoice(Changed(Closed, [], plan));
        }

        // Mark the mirror as ended first, so that no round creates a further topic if the source comes back.
        await EndIfWholeAsync();
        await RememberAsync(ends);
        SwitchResult result = await node.Mirrors().FailoverAsync(mirror.Name, _pattern.Matches, command.TimeoutMs);
        List<AbortedPart> aborted = result.Aborted
            .Select(one => new AbortedPart(one.Topic, one.Partition, one.ProducerId, one.FirstOffset)).ToList();
        MirrorResult changed = Changed([.. result.Topics], aborted, plan);
        return result.Error is null
            ? CheckChoice(changed)
            : changed with { Error = ErrorCode.RequestTimedOut, Message = result.Error };

        // A mistyped name must not delay the other topics, and must not look like a success.
        MirrorResult CheckChoice(MirrorResult done) =>
            command.Topics is not null && plan.Items.Any(item => item.Kind == PlanKinds.Pattern)
                ? done with { Error = ErrorCode.InvalidRequest, Message = MirrorGaps.UnmatchedChoice }
                : done;
    }

    public async Task<MirrorResult> DeleteAsync(LateWrites late)
    {
        List<string> topics = [.. Topics.Select(topic => topic.Name)];
        MirrorFindings findings = new(node.Image, mirror.Name);
        List<string> forgotten = PlanText.Lines(Topics.SelectMany(topic => findings.HolesOf(topic.Name, topic.State)));
        if (!command.IsDryRun)
        {
            await node.Mirrors().Store.DeleteAsync(mirror.Name);
        }
        else if (Closed is [var closed, ..])
        {
            throw new MirrorException(
                ErrorCode.PolicyViolation, $"Topic {closed} is not writable. Promote the mirror or fail over first");
        }

        return new() { Change = new ChangedMirror(mirror.Name, topics, [], [.. late.Warnings, .. forgotten]) };
    }

    // The tool asks for the plan before each promotion, so it must outlast the same outages.
    private async Task RetryAsync(Func<Task> step)
    {
        Backoff backoff = new(time, firstMs: 50, maxMs: 500) { TimeoutMs = command.TimeoutMs };
        while (true)
        {
            try
            {
                await step();
                return;
            }
            catch (MirrorException error) when (error.Error != ErrorCode.PolicyViolation)
            {
                if (!ErrorCodes.IsRetriable(error.Error) || !await backoff.WaitAsync())
                {
                    throw new MirrorException(error.Error, $"No topic was promoted. {error.Message}");
                }
            }
        }
    }

    private async Task WatchAsync(MirrorSync sync, Func<SyncRound, Task> look, CancellationToken cancellation)
    {
        try
        {
            await sync.ReadAsync(look, _pattern.Matches, cancellation);
        }
        catch (MirrorException error)
        {
            throw error.ForPromotion();
        }
    }

    // Does the checks of a promotion for a dry run. A promotion needs a complete round of MirrorSync, but a round
    // writes. So the dry run uses the error of the last regular round.
    private async Task RehearseAsync(MirrorSync sync, WriteWatch watch, CancellationToken cancellation)
    {
        if (sync.Obstacle is { } error)
        {
            throw new MirrorException(error.Error, $"A promotion would fail now. {error.Message}");
        }

        await RetryAsync(() => WatchAsync(sync, watch.LookAsync, cancellation));
        await node.Mirrors().RehearseAsync(mirror.Name, _pattern.Matches, command.TimeoutMs);
        await RetryAsync(() => WatchAsync(sync, watch.RequireQuietAsync, cancellation));
    }

    /// <summary>Keeps the last lags for the status. A repeated failover no longer knows them.</summary>
    private Task RememberAsync(PlanItem[] ends)
    {
        Dictionary<string, string> left = Notes.Of(MirrorNotes.Left);
        foreach (PlanItem end in ends.Where(end => end.Result != PlanResults.Copied))
        {
            left.TryAdd($"{node.Image.Topics.ByName.GetValueOrDefault(end.Name)}", $"At the failover: {end.Detail}");
        }

        return Notes.ReplaceAsync(node.Mirrors().Store, MirrorNotes.Left, left);
    }

    // Refuses a pattern that matches no topic of the mirror. It is probably mistyped, and the command must not report
    // success.
    private void CheckPattern()
    {
        if (command.Topics is not null && !Topics.Any()
            && !Notes.Of(MirrorNotes.Foreign).Keys.Concat(Notes.Of(MirrorNotes.Blocked).Keys).Any(_pattern.Matches))
        {
            throw new MirrorException(
                ErrorCode.InvalidRequest,
                $"No topic of mirror '{mirror.Name}' matches '{command.Topics}'. It must match the whole name");
        }
    }

    private CopyPlan Plan(params PlanItem[] known)
    {
        (Original original, Destination here) = _facts ?? (new Original(_pattern, []), new Destination());
        List<PlanItem> gaps = MirrorGaps.Of(node.Image, mirror.Name, _pattern.Matches);
        if (gaps.Count == 0 && !Topics.Any() && !Notes.HasEnded)
        {
            gaps.Add(MirrorGaps.NoTopic);
        }

        // If the command names no topics, it covers the mirror's whole pattern, so each part of that must match a
        // topic.
        List<PlanItem> unmatched = PlanItem.Unmatched(
            new(command.Topics ?? (Notes.HasEnded ? null : mirror.TopicPattern)),
            [.. Topics.Select(topic => topic.Name), .. gaps.Select(gap => gap.Name)], MirrorGaps.CheckChoice);
        return CopyPlan.Of(original with { Gaps = [.. gaps, .. unmatched, .. known] }, here);
    }

    private void Check(CopyPlan plan)
    {
        if (!command.AcceptsLoss && plan.With(PlanResults.Lost).Any())
        {
            throw _refusal;
        }
    }

    private Task EndIfWholeAsync() => command.Topics is null
        ? node.Mirrors().Store.SetNotesAsync(mirror.Name, [new(MirrorNotes.Ended, command.Action.ToString())])
        : Task.CompletedTask;

    private MirrorResult Changed(List<string> topics, List<AbortedPart> aborted, CopyPlan plan) => new()
    {
        Change = new ChangedMirror(
            mirror.Name, topics, aborted, [.. PlanText.Lines(plan.Named), .. Notes.Of(MirrorNotes.Warning).Values],
            [.. plan.Items]),
    };
}
