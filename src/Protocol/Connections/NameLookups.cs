using System.Net;

namespace KRaftSharp.Protocol.Connections;

/// <summary>Lets all callers that need a name share the lookup in progress. Keeps no results. Thread-safe.</summary>
/// <remarks>The runtime runs the lookups of one name one after another. With a slow name server, each connection would
/// wait for the lookups of all other connections, even of those that have given up.</remarks>
internal sealed class NameLookups(Func<string, Task<IPAddress[]>> resolve)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<IPAddress[]>> _latest = new(StringComparer.Ordinal);

    public static NameLookups Shared { get; } = new(Dns.GetHostAddressesAsync);

    public Task<IPAddress[]> ResolveAsync(string host)
    {
        lock (_gate)
        {
            foreach (string ended in _latest.Where(static one => one.Value.IsCompleted).Select(static one => one.Key))
            {
                _latest.Remove(ended);
            }

            return _latest.GetValueOrDefault(host) ?? (_latest[host] = resolve(host));
        }
    }
}
