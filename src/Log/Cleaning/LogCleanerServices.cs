using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Cleaning;

/// <summary>The services and initial options of a <see cref="LogCleaner"/>.</summary>
public sealed record LogCleanerServices
{
    public required TimeProvider Time { get; init; }

    /// <summary>The node's logs in a stable order. Logs that are not compacted are skipped.</summary>
    public required Func<IEnumerable<CleanerTarget>> Targets { get; init; }

    /// <summary>Writes the cleaner checkpoint of a log's directory. Never called concurrently.</summary>
    public required Action<PartitionLog> WriteCheckpoint { get; init; }

    public CleanerOptions Options { get; init; } = new();

    /// <summary>The secret for the hashes of record keys. It is never stored, and no result depends on it.</summary>
    public Uuid HashSecret { get; init; }

    /// <summary>Called after each completed cleaning.</summary>
    public Action<CleaningStats>? Cleaned { get; init; }

    public required ConditionBoard Conditions { get; init; }

    /// <summary>Called when a checkpoint write fails or an invariant is violated. Logs report their own disk failures.
    /// </summary>
    public required Action<Exception> Failed { get; init; }
}
