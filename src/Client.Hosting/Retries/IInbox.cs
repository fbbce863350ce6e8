using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.Hosting;

/// <summary>The group for which an inbox remembers records.</summary>
/// <param name="Retries">The topics from which a worker's retries come. Null for a queue worker, which
/// restores the origin of each retry itself.</param>
internal sealed record InboxGroup(string Id, RetryTopics? Retries = null);

/// <summary>Remembers which records a worker has handled. The package for EF Core implements it.</summary>
internal interface IInbox
{
    /// <summary>Calls the handler, in a new scope, with those of the records that it has not handled before.</summary>
    Task HandleOnceAsync<TKey, TValue>(
        IReadOnlyList<TypedRecord<TKey, TValue>> records, InboxGroup group,
        Func<AsyncServiceScope, IReadOnlyList<TypedRecord<TKey, TValue>>, ValueTask> handle,
        CancellationToken cancellation);
}
