using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Commits the beginning and the end of a call for records of one partition, so that a crash in between counts
/// against them.</summary>
internal sealed class CountedCall(IReadOnlyList<ConsumerRecord> records, CrashCounts crashes, PromptCommits commits)
{
    /// <summary>Waits until the call may begin. While commits fail, an ordinary call goes ahead uncounted, because it
    /// would otherwise keep a slot from other records. The call for a suspect must not do that.</summary>
    public async Task BeginAsync(bool isSuspect, CancellationToken closed)
    {
        foreach (ConsumerRecord record in records)
        {
            crashes.OnCallBegun(record.Offset);
        }

        await CommitAsync(isSuspect ? Timeout.InfiniteTimeSpan : commits.PatienceLeft, closed);
        closed.ThrowIfCancellationRequested();
    }

    /// <summary>Ends the call. A suspect waits for the commit, because the next call of its host can crash at once,
    /// and that must not count against a record which has just run alone.</summary>
    public Task EndAsync(bool isSuspect, CancellationToken closed)
    {
        foreach (ConsumerRecord record in records)
        {
            crashes.OnCallEnded(record.Offset);
        }

        return CommitAsync(isSuspect ? commits.PatienceLeft : TimeSpan.Zero, closed);
    }

    private async Task CommitAsync(TimeSpan patience, CancellationToken closed) =>
        await commits.Request(records[0].TopicPartition).WaitAsync(patience, closed)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
