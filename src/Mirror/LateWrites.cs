using KRaftSharp.Broker.Node;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Quorum.Metadata;
using SourceTopic = KRaftSharp.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KRaftSharp.Mirror;

/// <summary>Asks the source of a mirror for records from after the switch, which show a forgotten producer.</summary>
/// <remarks>The source gives no error to a producer that was not moved. If a partition was switched at offset 100
/// (<see cref="SwitchEnds"/>), and now ends at 130 in the source, this cluster lacks 30 offsets. The mirror's commands
/// then warn, and name the topic.</remarks>
internal sealed class LateWrites(KafkaNode node, MirrorDefinition mirror)
{
    // After a switch the source may be shut down, so the check gets only a third of the command's timeout.
    private const int TimeoutDivisor = 3;
    private const int MaxTimeoutMs = 10_000;

    private readonly MirroredTopics _ours = new(node.Image, mirror.Name);
    private readonly MirrorNotes _notes = new(node.Image.Mirrors, mirror.Name);
    private readonly SortedDictionary<string, string> _findings = new(StringComparer.Ordinal);
    private readonly List<string> _errors = [];

    public IEnumerable<string> Warnings => _findings.Select(one => $"Topic {one.Key}: {one.Value}").Concat(_errors);

    /// <summary>The records of the source's partitions that have no copy with which they could be compared.</summary>
    public List<VerifyFinding> Uncopied { get; } = [];

    public async Task<LateWrites> FindAsync(MirrorLogins logins, int timeoutMs)
    {
        if (_ours.Own.All(topic => topic.State.IsClosed))
        {
            return this;
        }

        try
        {
            await using SourceReader source = new(
                logins.Read(mirror.Servers, node.Image.Mirrors.LoginOf(mirror.Name)),
                TimeSpan.FromMilliseconds(Math.Clamp(timeoutMs / TimeoutDivisor, 1, MaxTimeoutMs)));
            await CompareAsync(SyncRound.Of(node, mirror, source, default));
        }
        catch (Exception error) when (error is MirrorException or ArgumentException or InvalidDataException)
        {
            _errors.Add($"It is not known if clients still write to the source. {error.Message}");
        }

        return this;
    }

    /// <summary>Gives each finding a row, so that the caller's right on its topic decides who sees it.</summary>
    public MirrorStatus AddTo(MirrorStatus status) => status with
    {
        Topics =
        [
            .. status.Topics.Select(topic => _findings.TryGetValue(topic.Topic, out string? finding)
                ? topic with { Reason = topic.Reason is null ? finding : $"{finding}. {topic.Reason}" }
                : topic),
            .. _findings.ExceptBy(status.Topics.Select(topic => topic.Topic), one => one.Key)
                .Select(one => new TopicStatus(one.Key, TopicStates.Stopped, TopicStatus.UnknownLag, 0, one.Value)),
        ],
        Warnings = [.. status.Warnings, .. Warnings],
    };

    /// <exception cref="MirrorException">The source does not respond.</exception>
    public async Task CompareAsync(SyncRound round)
    {
        HashSet<string> leftOut = [.. _notes.Of(MirrorNotes.Foreign).Keys, .. _notes.Of(MirrorNotes.Blocked).Keys];
        Dictionary<string, SourceTopic> topics = (await round.ReadSourceAsync(null))
            .Where(topic => IsSwitched(topic.Name!) && !CopyOrigins.ComesFrom(topic, round.OwnCluster))
            .ToDictionary(topic => topic.Name!);
        var ends = await round.Source.EndsAsync(
            from topic in topics.Values
            from partition in topic.Partitions
            select new TopicPartition(topic.Name!, partition.PartitionIndex),
            round.Cancellation);
        foreach (var topic in ends.GroupBy(end => end.Key.Topic))
        {
            if (Judge(topics[topic.Key], topic.ToDictionary()) is { } finding)
            {
                _findings[topic.Key] = finding;
            }
        }

        // A forgotten producer can also create a topic.
        bool IsSwitched(string name) => _ours.Find(name) is { } copy
            ? !copy.IsClosed
            : _notes.HasEnded && round.Pattern.Matches(name) && !leftOut.Contains(name);
    }

    private string? Judge(SourceTopic topic, Dictionary<TopicPartition, Outcome<long>> ends)
    {
        const string Unknown = "It is not known if clients still write to it in the source";
        CopiedTopic? copy = _ours.Find(topic.Name!);
        if (copy is not null && Switched(0) is null)
        {
            return $"{Unknown}: an older release made the switch";
        }

        Uncopied.AddRange(
            from end in ends
            where Switched(end.Key.Partition) is null && end.Value is { IsOk: true, Value: > 0 }
            select VerifyFinding.Late(topic.Name!, end.Key.Partition, 0, end.Value.Value));
        bool isReplaced = copy is not null && ForeignLog.IsOtherTopic(copy.SourceTopicId, topic.TopicId);
        long added = ends.Where(end => end.Value.IsOk)
            .Sum(end => Math.Max(0, end.Value.Value - (isReplaced ? 0 : Switched(end.Key.Partition) ?? 0)));
        return added > 0
            ? $"It has grown in the source by {Amounts.Of(added, "offset")} that this cluster lacks. Move the clients "
                + "that still write there, and send those records again"
            : ends.Values.Where(end => !end.IsOk).Select(end => $"{Unknown}: {end.Text}").FirstOrDefault();

        long? Switched(int partition) => SwitchEnds.Find(node.Image.Mirrors, mirror.Name, topic.Name!, partition);
    }
}
