namespace KRaftSharp.Client.Hosting;

/// <summary>The offsets of a partition, without <paramref name="End"/>, that a queue worker cannot acquire yet. A
/// <see cref="LookAhead"/> reads one of them.</summary>
internal readonly record struct UndeliveredJobs(TopicPartition Partition, long From, long End)
{
    // The newest jobs are the most likely to lie behind a run of bad ones, so most turns choose among the last few.
    private static readonly long[] Spans = [16, 256, 1, long.MaxValue];

    /// <summary>Returns an offset by chance, so that several instances do not take the same job.</summary>
    public long Choose(int turn, Random random) =>
        End - 1 - random.NextInt64(Math.Min(Spans[turn % Spans.Length], End - From));
}
