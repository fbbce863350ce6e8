using System.Collections.Concurrent;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads a job that the share group cannot deliver yet, as an ordinary consumer would. Thread-safe, but for
/// one read at a time.</summary>
/// <remarks>If a newsletter with a broken template puts 5,000 bad jobs into a queue, the first 2,000 fill the broker's
/// window, and no good job can arrive. To the worker, that looks like a mail server that is down, and giving up the
/// jobs would then lose 2,000 mails. So it calls the handler for one job from beyond the window, whose success shows
/// that the server works.
/// <para>That job cannot be acknowledged before the broker delivers it. If it then comes to this instance, it is
/// accepted without a call. Another instance handles it a second time.</para></remarks>
internal sealed class LookAhead(ClientOptions member, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(Uuid, TopicPartition, long), bool> _handled = [];
    private int _reads;

    public void OnHandled(Job job) => _handled[job.Place] = true;

    /// <summary>Returns true, and only once, for the delivery of a job that was handled ahead of it.</summary>
    public bool TakeHandled(Job job) => !_handled.IsEmpty && _handled.TryRemove(job.Place, out _);

    /// <returns>Null if no job was found, as at the marker of a transaction. The next round tries again.</returns>
    public async Task<Job?> ReadAsync(UndeliveredJobs jobs, CancellationToken cancellation)
    {
        try
        {
            await using KafkaConsumer reader = KafkaConsumer.Create(ConsumerOptions.FromClient(member) with
            {
                IsolationLevel = IsolationLevel.ReadCommitted,
                OffsetReset = OffsetReset.None,
            });
            reader.Assign([jobs.Partition]);
            reader.Seek(jobs.Partition, jobs.Choose(_reads++, Random.Shared));
            using FetchedRecords fetched = await reader.PollAsync(Timeout, cancellation);
            return fetched.ToRecords().Select(record => new Job(record.WithDeliveryCount(1)) { IsLookAhead = true })
                .FirstOrDefault(job => !_handled.ContainsKey(job.Place));
        }
        catch (KafkaException error)
        {
            QueueLogMessages.LookAheadFailed(logger, jobs.Partition, error.Message);
            return null;
        }
    }
}
