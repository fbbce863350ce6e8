using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Transactions;

/// <summary>An estimate of the memory that the receiver of a request counts for one or more calls in it.</summary>
/// <param name="Entries">The number of transactions, topics and partitions.</param>
/// <param name="LongestName">The length in bytes of the longest topic name or transactional id.</param>
internal readonly record struct CallSize(int Entries, int LongestName)
{
    /// <summary>The estimate in bytes. It prices every entry by the longest name, although the receiver does so only
    /// for longer lists that follow that name. It leaves out the memory of the names themselves.</summary>
    public long Bytes => (long)Entries * WireReader.ElementBytesAfter(LongestName);

    /// <summary>Returns the size of the call of one transaction.</summary>
    public static CallSize Of(IReadOnlyList<TopicPartition> partitions, string transactionalId = "")
    {
        (int entries, int longest) = (1, Encoding.UTF8.GetByteCount(transactionalId));
        for (int i = 0; i < partitions.Count; i++)
        {
            // A topic whose partitions are not adjacent in the list is counted more than once. That only overestimates
            // the size.
            bool isNewTopic = i == 0 || partitions[i - 1].Topic != partitions[i].Topic;
            entries += isNewTopic ? 2 : 1;
            longest = Math.Max(longest, partitions[i].Topic.Length);
        }

        return new CallSize(entries, longest);
    }

    public CallSize Plus(CallSize other) => new(Entries + other.Entries, Math.Max(LongestName, other.LongestName));
}
