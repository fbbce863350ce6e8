namespace KRaftSharp.Registry.Api;

/// <summary>The threads and the memory that the hosting server gives to one request of the registry; <c>RequestWork</c>
/// uses them. If the server has none to give, it throws an exception of its own, which the registry lets
/// pass.</summary>
public interface IRequestBudget
{
    /// <summary>Signals that the caller is gone.</summary>
    CancellationToken Cancellation { get; }

    /// <summary>The limit for the objects that exist while the work runs.</summary>
    long MaxWorkBytes { get; }

    /// <summary>Runs work that is too much for the request's own thread.</summary>
    /// <param name="isLong">True if it can take seconds, false for some milliseconds.</param>
    Task<T> RunAsync<T>(Func<T> work, bool isLong);

    /// <summary>Counts steps of work, each about 200 ns.</summary>
    void Spend(long steps);

    /// <summary>Sets the memory that the results of the work keep until the request ends.</summary>
    void Keep(long bytes);
}
