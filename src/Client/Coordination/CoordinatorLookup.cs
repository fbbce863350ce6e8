using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Coordination;

/// <summary>Finds the coordinators of groups or transactional ids.</summary>
internal static class CoordinatorLookup
{
    // A list of keys requires version 4 (KIP-699).
    private static readonly VersionRange ManyKeys = new(4, short.MaxValue);
    private static readonly VersionRange OneKey = new(1, 3);

    /// <returns>One entry per key, in the same order.</returns>
    public static async Task<IReadOnlyList<CoordinatorLookupResult>> FindAsync(
        ClusterClient cluster, CoordinatorKind kind, IReadOnlyList<string> keys)
    {
        FindCoordinatorRequest request = new() { KeyType = (sbyte)kind };
        request.CoordinatorKeys.AddRange(keys);
        using BrokerResponse response = await cluster.SendToAnyAsync(
            request, ManyKeys, cluster.Options.RequestTimeout).NoContext();
        if (response.Status == ResponseStatus.UnsupportedVersion)
        {
            return await Task.WhenAll(keys.Select(key => FindByOneKeyAsync(cluster, kind, key))).NoContext();
        }

        if (response.Message is not FindCoordinatorResponse result)
        {
            return [.. keys.Select(
                key => new CoordinatorLookupResult(key, null, response.TransportError, response.Reason))];
        }

        return [.. keys.Select(key => result.Coordinators.Find(one => one.Key == key) is { } found
            ? ToResult(key, found.ErrorCode, found.ErrorMessage, found.Host, found.Port)
            : new CoordinatorLookupResult(
                key, null, ErrorCode.CoordinatorNotAvailable, "the FindCoordinator response omits the key"))];
    }

    private static async Task<CoordinatorLookupResult> FindByOneKeyAsync(
        ClusterClient cluster, CoordinatorKind kind, string key)
    {
        using BrokerResponse response = await cluster.SendToAnyAsync(
            new FindCoordinatorRequest { KeyType = (sbyte)kind, Key = key }, OneKey, cluster.Options.RequestTimeout)
            .NoContext();
        return response.Message is FindCoordinatorResponse result
            ? ToResult(key, result.ErrorCode, result.ErrorMessage, result.Host, result.Port)
            : new CoordinatorLookupResult(key, null, response.TransportError, response.Reason);
    }

    private static CoordinatorLookupResult ToResult(
        string key, ErrorCode error, string? message, string host, int port) =>
        error switch
        {
            not ErrorCode.None => new CoordinatorLookupResult(key, null, error, message),
            _ when port is < 1 or > 65535 => new CoordinatorLookupResult(
                key, null, ErrorCode.CoordinatorNotAvailable, "the coordinator has no address"),
            _ => new CoordinatorLookupResult(key, new BrokerAddress(host, port), ErrorCode.None, null),
        };
}
