using System.Collections.Concurrent;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>Compares the records of a mirror's topics with those of the source, for 'kraftsharp mirror verify'. It
/// stores the differences with each topic (<c>TopicLacks</c>), so that the status and the health show them.</summary>
/// <param name="compacted">The topics that the source compacts. In any other, the copy must have each record, whatever
/// its own config says.</param>
internal sealed class MirrorComparison(
    MirrorDefinition mirror, IReadOnlySet<string> compacted, MirrorServices services, ComparisonRun run)
{
    private const int Width = 4;

    /// <exception cref="MirrorException">The controller does not respond.</exception>
    public async Task RunAsync(Func<string, bool> selects)
    {
        List<TopicCopy> topics = services.TopicsOf(new(mirror.Name)).FindAll(one => selects(one.Topic.Name));
        ConcurrentQueue<(TopicCopy Topic, int Index)> waiting =
            new(topics.SelectMany(one => one.Topic.Partitions.Keys.Select(index => (one, index))));
        ConcurrentQueue<VerifyFinding> found = [];
        run.AddPartitions(waiting.Count);
        await Task.WhenAll(Enumerable.Range(0, Math.Min(Width, waiting.Count)).Select(_ => WorkAsync()));
        run.Add(found);
        ILookup<string, VerifyFinding> byTopic = found.ToLookup(static one => one.Topic);
        foreach (TopicCopy topic in topics.Where(static one => one.Copy.IsClosed))
        {
            await StoreAsync(topic.Topic.Id, [.. byTopic[topic.Topic.Name]]);
        }

        async Task WorkAsync()
        {
            using SourceLogs source = new(mirror, services);
            while (waiting.TryDequeue(out var next))
            {
                (await CompareAsync(source, next.Topic, next.Index)).ForEach(found.Enqueue);
            }
        }
    }

    private async Task<List<VerifyFinding>> CompareAsync(SourceLogs source, TopicCopy topic, int index)
    {
        TopicPartition name = new(topic.Topic.Name, index);
        MetadataImage image = services.Image;
        long? switchedAt = topic.Copy.IsClosed ? null : SwitchEnds.Find(image.Mirrors, mirror.Name, name.Topic, index);
        if (!topic.Copy.IsClosed && switchedAt is null)
        {
            // A partition that was added after the switch has no original.
            run.AddProgress(1);
            return index > 0
                ? []
                : [new(name.Topic, -1, -1, -1, VerifyStates.Uncompared, "an older release made the switch")];
        }

        using PartitionComparison comparison = new(
            name, source.Open(name, topic.Copy.SourceTopicId), new OwnLog(topic.Topic.Id, index, services.Peers), run)
        {
            IsCompacted = compacted.Contains(name.Topic),
            SwitchedAt = switchedAt,
        };
        return await comparison.RunAsync();
    }

    /// <summary>Only a whole comparison can clear the differences of an earlier one.</summary>
    private Task StoreAsync(Uuid topicId, List<VerifyFinding> findings)
    {
        List<Lack> lacks = findings.FindAll(static one => one.State != VerifyStates.Uncompared)
            .ConvertAll(one => new Lack(LackKind.Differs, one.Partition, one.First, one.End, Mirror: mirror.Name));
        bool isWhole = lacks.Count == findings.Count;
        return lacks.Count == 0 && services.Image.Mirrors.StoredLacks(topicId).Count == 0
            ? Task.CompletedTask
            : services.Store.ChangeLacksAsync(
                isWhole ? MirrorChange.SetDifferences : MirrorChange.AddLacks, topicId, lacks);
    }
}
