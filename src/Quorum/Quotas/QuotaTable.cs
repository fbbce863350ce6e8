using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Quotas;

/// <summary>An immutable lookup table for the quotas of one key, such as producer_byte_rate.</summary>
public sealed class QuotaTable
{
    private const string UserType = "user";
    private const string ClientType = "client-id";
    private const string IpType = "ip";

    // The quotas by user and client id. Each of the two is a name, "" for the default entity, or null if the quota has
    // no such part. A real name is never empty.
    private readonly Dictionary<(string? User, string? ClientId), double> _bounds = [];
    private readonly Dictionary<string, double> _addresses = new(StringComparer.Ordinal);

    private QuotaTable()
    {
    }

    public static QuotaTable Empty { get; } = new();

    public bool IsEmpty => _bounds.Count + _addresses.Count == 0;

    public static QuotaTable From(ClientQuotasImage quotas, string key)
    {
        ArgumentNullException.ThrowIfNull(quotas);
        QuotaTable table = new();
        foreach ((QuotaKey quota, double bound) in quotas.Quotas)
        {
            if (quota.Key == key)
            {
                table.Add(quota, bound);
            }
        }

        return table.IsEmpty ? Empty : table;
    }

    /// <summary>Returns the most specific quota, or null. The user takes precedence over the client id, and an exact
    /// name over the default.</summary>
    public QuotaMatch? Find(string user, string clientId)
    {
        // Kafka's order of precedence. "" is the default entity, and null is an absent part.
        ReadOnlySpan<(string? User, string? ClientId)> order =
        [
            (user, clientId), (user, ""), (user, null), ("", clientId), ("", ""), ("", null), (null, clientId),
            (null, ""),
        ];
        foreach ((string? User, string? ClientId) entity in order)
        {
            if (_bounds.TryGetValue(entity, out double bound))
            {
                return new QuotaMatch(bound, new QuotaBucket(
                    entity.User is null ? "" : user, entity.ClientId is null ? "" : clientId));
            }
        }

        return null;
    }

    /// <summary>Returns the quota of an IP address, the default for addresses, or null.</summary>
    public double? FindAddress(string address) =>
        _addresses.TryGetValue(address, out double bound) || _addresses.TryGetValue("", out bound) ? bound : null;

    private void Add(QuotaKey quota, double bound)
    {
        string? user = null;
        string? clientId = null;
        foreach ((string type, string? name) in quota.Entity)
        {
            switch (type)
            {
                case UserType:
                    user = name ?? "";
                    break;
                case ClientType:
                    clientId = name ?? "";
                    break;
                case IpType:
                    _addresses[name ?? ""] = bound;
                    return;
            }
        }

        _bounds[(user, clientId)] = bound;
    }
}
