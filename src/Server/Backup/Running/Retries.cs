using KRaftSharp.Broker.ForeignLogs;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Client;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Server.Backup.Running;

/// <summary>Repeats the calls to one store or cluster while their errors can pass. Thread-safe.</summary>
/// <param name="firstRetryMs">The limit until a call has succeeded, because the address may be wrong.</param>
internal sealed class Retries(BackupServices services, long firstRetryMs)
{
    private const int WarnMs = 5000;
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    private volatile bool _hasSucceeded;
    private int _hasWarned;

    public async Task<T> RunAsync<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        long startMs = services.Time.MonotonicMs();
        long failingSinceMs = startMs;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                T result = await call();
                _hasSucceeded = true;
                if (attempt > 1)
                {
                    Volatile.Write(ref _hasWarned, 0);
                }

                return result;
            }
            catch (Exception error) when (CanPass(error)
                && services.Time.MonotonicMs() - failingSinceMs < (_hasSucceeded ? services.RetryMs : firstRetryMs))
            {
                // An operator can need hours to make room, so that time does not count.
                failingSinceMs = IsDiskFull(error) ? services.Time.MonotonicMs() : failingSinceMs;
                if (services.Time.MonotonicMs() - startMs >= WarnMs && Interlocked.Exchange(ref _hasWarned, 1) == 0)
                {
                    services.Warn($"{error.Message.TrimEnd('.')}; trying again");
                }
            }

            await Task.Delay(services.Random.Backoff(FirstBackoff, MaxBackoff, attempt), services.Time, cancellation);
        }
    }

    public Task RunAsync(Func<Task> call, CancellationToken cancellation) => RunAsync(
        async () =>
        {
            await call();
            return true;
        },
        cancellation);

    private static bool IsDiskFull(Exception error) => error is KafkaException { Code: ErrorCode.KafkaStorageError }
        && error.Message.Contains(ReplicaSpace.FullWords, StringComparison.Ordinal);

    private static bool CanPass(Exception error) => error is KafkaException kafka
        ? ForeignLog.CanPass(kafka.Code)
        : error is ObjectStoreException { Error: ObjectStoreError.Unavailable };
}
