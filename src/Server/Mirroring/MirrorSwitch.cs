using KRaftSharp.Broker.Mirroring.State;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Mirroring.Commands;
using KRaftSharp.Server.Mirroring.Sync;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Server.Mirroring;

/// <summary>One command that ends a mirror, or its work for some topics.</summary>
/// <remarks>All calls throw <see cref="MirrorException"/> if they change nothing.</remarks>
internal sealed class MirrorSwitch(KafkaNode node, MirrorDefinition mirror, MirrorCommand command, TimeProvider time)
{
    // The last round may begin just before the deadline.
    private const int LastRoundMs = 2000;

    private readonly TopicPattern _pattern = new(command.Topics);

    private IEnumerable<(string Name, CopiedTopic State)> Topics => new MirroredTopics(node.Image, mirror.Name).Own
        .Where(topic => _pattern.Matches(topic.Name)).OrderBy(topic => topic.Name, StringComparer.Ordinal);

    private List<string> Closed => [.. Topics.Where(topic => topic.State.IsClosed).Select(topic => topic.Name)];

    public async Task<MirrorResult> PromoteAsync(MirrorSync sync)
    {
        CheckPattern();
        if (command.IsDryRun)
        {
            return Topics.FirstOrDefault(topic => topic.State.Phase == CopyPhase.Stopped) is ({ } name, var state)
                ? throw new MirrorException(ErrorCode.PolicyViolation, $"Topic {name} is stopped: {state.Reason}")
                : Changed(Closed, [], Warnings());
        }

        using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(command.TimeoutMs + LastRoundMs), time);
        IReadOnlyList<string> topics = await node.Mirrors.PromoteAsync(
            mirror.Name, _pattern.Matches, () => sync.CompleteAsync(_pattern.Matches, limit.Token), command.TimeoutMs);
        List<string> warnings = Warnings();
        await EndIfWholeAsync();
        return Changed([.. topics], [], warnings);
    }

    public async Task<MirrorResult> FailoverAsync()
    {
        CheckPattern();
        if (command.IsDryRun)
        {
            return Changed(Closed, [], []);
        }

        // First, so that a source that returns brings no new topic.
        await EndIfWholeAsync();
        SwitchResult result = await node.Mirrors.FailoverAsync(mirror.Name, _pattern.Matches, command.TimeoutMs);
        List<AbortedPart> aborted = result.Aborted
            .Select(one => new AbortedPart(one.Topic, one.Partition, one.ProducerId, one.FirstOffset)).ToList();
        return Changed([.. result.Topics], aborted, []) with
        {
            Error = result.Error is null ? ErrorCode.None : ErrorCode.RequestTimedOut,
            Message = result.Error,
        };
    }

    public async Task<MirrorResult> DeleteAsync()
    {
        List<string> topics = [.. Topics.Select(topic => topic.Name)];
        if (!command.IsDryRun)
        {
            await node.Mirrors.Store.DeleteAsync(mirror.Name);
        }
        else if (Closed is [var closed, ..])
        {
            throw new MirrorException(
                ErrorCode.PolicyViolation, $"Topic {closed} is not writable. Promote the mirror or fail over first");
        }

        return Changed(topics, [], []);
    }

    // A mistyped pattern must not look like a switch.
    private void CheckPattern()
    {
        if (command.Topics is not null && !Topics.Any()
            && !new MirrorNotes(node.Image.Mirrors, mirror.Name).Of(MirrorNotes.Foreign).Keys.Any(_pattern.Matches))
        {
            throw new MirrorException(
                ErrorCode.InvalidRequest,
                $"No topic of mirror '{mirror.Name}' matches '{command.Topics}'. It must match the whole name");
        }
    }

    private List<string> Warnings() =>
        [.. new MirrorNotes(node.Image.Mirrors, mirror.Name).Of(MirrorNotes.Warning).Values];

    private Task EndIfWholeAsync() => command.Topics is null
        ? node.Mirrors.Store.SetNotesAsync(mirror.Name, [new(MirrorNotes.Ended, command.Action.ToString())])
        : Task.CompletedTask;

    private MirrorResult Changed(List<string> topics, List<AbortedPart> aborted, List<string> warnings) =>
        new() { Change = new ChangedMirror(mirror.Name, topics, aborted, warnings) };
}
