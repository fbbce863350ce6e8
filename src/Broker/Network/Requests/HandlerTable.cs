using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The APIs of one kind of listener. Also the source of ApiVersions responses, so the two agree.</summary>
/// <param name="guard">Puts each handler behind the authorization rule of its API.</param>
public sealed class HandlerTable(ListenerKind kind, Func<ApiKey, IRequestHandler, IRequestHandler> guard)
{
    private readonly Dictionary<int, HandlerEntry> _entries = [];
    private HandlerEntry[]? _sorted;

    public ListenerKind Kind => kind;

    /// <summary>The entries, ordered by API key.</summary>
    public IReadOnlyCollection<HandlerEntry> Entries =>
        _sorted ??= [.. _entries.Values.OrderBy(static entry => entry.Key)];

    /// <summary>Serves <paramref name="key"/> at all its stable versions.</summary>
    public HandlerTable Add(ApiKey key, IRequestHandler handler, bool mayOverlap = false, bool isAdvertised = true)
    {
        ApiInfo info = ApiTable.Get(key) ?? throw new ArgumentException($"There is no API {key}", nameof(key));
        return Add(new HandlerEntry(key, info.LowestVersion, info.HighestVersion, handler, mayOverlap)
        {
            IsAdvertised = isAdvertised,
        });
    }

    /// <summary>Serves all of <paramref name="keys"/> with one handler.</summary>
    public HandlerTable Add(IEnumerable<ApiKey> keys, IRequestHandler handler)
    {
        foreach (ApiKey key in keys)
        {
            Add(key, handler);
        }

        return this;
    }

    public HandlerTable Add(HandlerEntry entry)
    {
        _entries.Add((short)entry.Key, entry with { Handler = guard(entry.Key, entry.Handler) });
        _sorted = null;
        return this;
    }

    public HandlerEntry? Find(short key) => _entries.TryGetValue(key, out HandlerEntry? entry) ? entry : null;
}
