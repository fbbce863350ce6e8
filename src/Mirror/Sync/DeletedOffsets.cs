using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.State;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Checks that the source has really deleted a group's offsets, before <c>GroupSync</c> deletes their copies
/// in this cluster.</summary>
internal static class DeletedOffsets
{
    /// <summary>Returns those of the partitions for which the source says that the group has no offset.</summary>
    /// <param name="unlisted">The partitions that the source's lists lack. That is no proof: a list omits what the
    /// login may not see, and the groups of a coordinator that is away.</param>
    /// <exception cref="MirrorException">The source does not tell.</exception>
    public static async Task<TopicPartition[]> ProveAsync(SyncRound round, string group, TopicPartition[] unlisted)
    {
        TopicPartition[] asked = await ConfirmAsync(unlisted);
        if (asked.Length == 0)
        {
            return [];
        }

        TopicPartition[] absent =
            [.. asked.Except((await round.Source.OffsetsAsync(group, asked, round.Cancellation)).Keys)];

        // The deletion of a topic deletes its offsets too, and the copy may then be all that is left. So the log must
        // still be there afterwards. Without topic ids, only its length shows that it is the same one.
        Dictionary<TopicPartition, long> here = await round.Local.EndsAsync(absent);
        Dictionary<TopicPartition, Outcome<long>> there =
            await round.Source.EndsAsync(absent, round.Cancellation);
        return await ConfirmAsync(Array.FindAll(
            absent, one => there[one].IsOk && here.TryGetValue(one, out long end) && there[one].Value >= end));

        async Task<TopicPartition[]> ConfirmAsync(TopicPartition[] partitions)
        {
            HashSet<string> topics = await round.ConfirmAsync([.. partitions.Select(one => one.Topic).Distinct()]);
            return Array.FindAll(partitions, one => topics.Contains(one.Topic));
        }
    }
}
