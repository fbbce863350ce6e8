namespace KRaftSharp.Client.Hosting;

/// <summary>The progress of a whole share group in one partition, as the brokers report it.</summary>
/// <param name="Start">The offset of the oldest unfinished job, or an earlier one if the broker has not stored it
/// yet. Negative before the group's first acknowledgement.</param>
/// <param name="Finished">The least number of later offsets that need no further delivery.</param>
internal sealed record ShareProgress(TopicPartition Partition, long Start, long End, long Finished);
