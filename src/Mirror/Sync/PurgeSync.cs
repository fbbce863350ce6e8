using KRaftSharp.Client;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Marks the offsets that a mirror has missed as no loss, if Kafka Streams had already processed
/// them.</summary>
/// <remarks>Kafka Streams deletes the records of its repartition topics as soon as it has processed them
/// (<see cref="StreamsTopics"/>), so a mirror often finds them gone. If the mirror has skipped to offset 500, and the
/// copied offset of the application's group is 500 or more, nobody needs the missing records. A round then stores that
/// in a note of the mirror.</remarks>
internal static class PurgeSync
{
    public static async Task RunAsync(SyncRound round)
    {
        MetadataImage image = round.Node.Image;
        foreach ((string name, CopiedTopic copy) in new MirroredTopics(image, round.Mirror.Name).Own
            .Where(topic => topic.State.IsFollowing && new TopicLacks(image.Mirrors, topic.State.TopicId).Skipped > 0))
        {
            var owners = await round.Local.CommittedAsync(
                await round.Local.FindCoordinatorsAsync(StreamsTopics.OwnersOf(name)));
            (TopicPartition Partition, long End)[] skips =
            [
                .. from index in image.Topics.ById[copy.TopicId].Partitions.Keys
                   let end = image.Mirrors.Partition(copy.TopicId, index)?.SkippedTo ?? 0
                   where end > 0
                   select (new TopicPartition(name, index), end),
            ];
            if (skips.Length > 0 && owners.Values.Any(
                offsets => skips.All(skip => offsets.GetValueOrDefault(skip.Partition).Offset >= skip.End)))
            {
                await round.Store.SetNotesAsync(
                    round.Mirror.Name, [new(TopicLacks.PurgedNote + copy.TopicId, $"{copy.Lost}")]);
            }
        }
    }
}
