using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>The definition of an admin call with several items.</summary>
/// <param name="Route">Groups the items by broker.</param>
/// <param name="BuildRequest">Builds the request for the items of one broker.</param>
/// <param name="Read">Extracts the result of each item from the response.</param>
internal sealed record ItemCall<TKey, TValue, TResponse>(
    IRoute<TKey> Route,
    Func<IReadOnlyList<TKey>, IApiMessage> BuildRequest,
    Func<TResponse, IReadOnlyList<TKey>, IEnumerable<(TKey Key, Outcome<TValue> Outcome)>> Read)
    where TKey : notnull
    where TResponse : class, IApiMessage
{
    public VersionRange Versions { get; init; } = VersionRange.All;

    /// <summary>Builds the request for a broker that does not support the one of <see cref="BuildRequest"/>.</summary>
    public Func<IReadOnlyList<TKey>, IApiMessage>? OlderRequest { get; init; }

    /// <summary>Decides from the error and the attempt number (from 1) if an item is retried.</summary>
    public Func<ErrorCode, int, bool> CanRetry { get; init; } = (error, _) => AdminCalls.CanRetry(error);

    /// <summary>Returns the same error for every item.</summary>
    public static IEnumerable<(TKey Key, Outcome<TValue> Outcome)> All(
        IReadOnlyList<TKey> keys, ErrorCode error, string? message = null) =>
        keys.Select(key => (key, Outcome.Failed<TValue>(error, message)));
}
