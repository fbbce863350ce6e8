using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.Hosting;

/// <summary>Remembers which records a worker has handled. The package for EF Core implements it.</summary>
internal interface IInbox
{
    /// <summary>Calls the handler, in a new scope, with those of the records that it has not handled before.</summary>
    /// <param name="topics">The worker's group, and the topics from which its retries come.</param>
    Task HandleOnceAsync<TKey, TValue>(
        IReadOnlyList<TypedRecord<TKey, TValue>> records, RetryTopics topics,
        Func<AsyncServiceScope, IReadOnlyList<TypedRecord<TKey, TValue>>, ValueTask> handle,
        CancellationToken cancellation);
}
