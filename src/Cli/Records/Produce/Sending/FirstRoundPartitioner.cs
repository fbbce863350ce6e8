using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli.Records.Produce.Sending;

/// <summary>Spreads the first records without a key over the partitions: 256 in a row to each partition that has a
/// leader. After that it leaves the choice to the sticky partitioner, which alone would put thousands of short lines
/// into one partition.</summary>
internal sealed class FirstRoundPartitioner(int start) : IPartitioner
{
    private const int RecordsPerRun = 256;

    private int[]? _available;
    private long _records = -1;

    public int? Choose(in ProducerRecord record, TopicView topic)
    {
        if (record.Key is not null)
        {
            return null;
        }

        int[] available = _available ??= [.. topic.Partitions.Where(one => one.LeaderId >= 0).Select(one => one.Index)];
        long run = Interlocked.Increment(ref _records) / RecordsPerRun;
        int partition = run < available.Length ? available[(start + run) % available.Length] : int.MaxValue;
        return topic.Find(partition) is { LeaderId: >= 0 } ? partition : null;
    }
}
