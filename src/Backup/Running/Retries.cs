using KRaftSharp.Client;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Backup.Running;

/// <summary>Repeats the calls to one store or cluster while they fail with an error that can pass, such as a timeout or
/// a missing leader. After five seconds it warns once, and after <see cref="BackupServices.RetryMs"/> it gives up.
/// Thread-safe.</summary>
/// <param name="firstRetryMs">The limit that applies until one call has succeeded. It can be shorter, because a failure
/// of the first call often means a wrong address.</param>
internal sealed class Retries(BackupServices services, long firstRetryMs)
{
    private const int WarnMs = 5000;
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    private volatile bool _hasSucceeded;
    private int _hasWarned;

    /// <param name="isWrite">True for a write to a partition. If disks are full, it waits for free space without a
    /// limit.</param>
    public async Task<T> RunAsync<T>(Func<Task<T>> call, CancellationToken cancellation, bool isWrite = false)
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
                // An operator can need hours to free disk space, so the time for which full disks hold back a write
                // does not count towards the limit.
                failingSinceMs = isWrite && IsHeldBack(error) ? services.Time.MonotonicMs() : failingSinceMs;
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

    // True for the errors that full disks cause. A full leader gives a storage error, and full followers leave the ISR.
    // A failed disk gives a storage error too, but its replica then stops leading (KIP-858), so the write goes to a new
    // leader, or gets an error that counts towards the limit.
    private static bool IsHeldBack(Exception error) => error is KafkaException
    {
        Code: ErrorCode.KafkaStorageError or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend,
    };

    private static bool CanPass(Exception error) => error is KafkaException kafka
        ? ErrorJudge.CanPass(kafka.Code)
        : error is ObjectStoreException { Error: ObjectStoreError.Unavailable };
}
