using System.Globalization;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Server.Hosting;

/// <summary>Applies static and dynamic connection limits (KIP-226, KIP-402, KIP-612).</summary>
internal sealed class DynamicLimits(
    NodeConfig config, IReadOnlyList<ConnectionQuota> quotas, ConditionBoard conditions) : IMetadataSubscriber
{
    private const string MaxConnections = "max.connections";
    private const string PerIp = "max.connections.per.ip";
    private const string PerIpOverrides = "max.connections.per.ip.overrides";
    private const string CreationRate = "max.connection.creation.rate";

    private static readonly ConditionKind NotResolved = new(
        "config-not-applied", "A node cannot apply a dynamic setting",
        "If the host of a connection limit cannot be resolved, correct its name, or set the limit again. Until then "
        + "the limit applies only to the host's earlier addresses.")
    {
        PatienceMs = 0,
    };

    private readonly EffectiveConfigs _configs = new(config.Properties, config.NodeId);
    private readonly Lock _lock = new();
    private QuotaTable _addresses = QuotaTable.Empty;
    private ConfigsImage _image = ConfigsImage.Empty;
    private Dictionary<string, IPAddress[]> _resolved = [];

    /// <summary>Resolves a host name. Throws <see cref="SocketException"/> if it is unknown.</summary>
    public Func<string, Task<IPAddress[]>> Resolve { get; init; } = Dns.GetHostAddressesAsync;

    /// <summary>Applies the static config.</summary>
    /// <exception cref="NodeConfigException">A host name in the overrides does not resolve.</exception>
    public async Task ApplyFileAsync()
    {
        await ResolveOverridesAsync(_image);
        string? unknown = _resolved.FirstOrDefault(host => host.Value.Length == 0).Key;
        config.Require(unknown is null, PerIpOverrides, $"host {unknown} does not resolve");
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (!delta.QuotasChanged
            && !delta.ChangedConfigs.Any(static resource => resource.Type == ConfigResourceType.Broker))
        {
            return;
        }

        lock (_lock)
        {
            _addresses = QuotaTable.From(image.ClientQuotas, "connection_creation_rate");
            _image = image.Configs;
            Apply(_image);
        }

        // A slow name server must not delay the metadata, so limits for new host names take effect later.
        ResolveOverridesAsync(image.Configs).OwnedBy(conditions.OwnerOf(NotResolved, PerIpOverrides));
    }

    private async Task ResolveOverridesAsync(ConfigsImage configs)
    {
        Dictionary<string, IPAddress[]> resolved = [];
        List<string> unknown = [];
        foreach (string host in Overrides(configs).Keys.Where(static host => !IPAddress.TryParse(host, out _)))
        {
            try
            {
                resolved[host] = await Resolve(host);
            }
            catch (Exception error) when (error is SocketException or ArgumentException)
            {
                resolved[host] = _resolved.GetValueOrDefault(host, []);
                unknown.Add(host);
            }
        }

        lock (_lock)
        {
            if (ReferenceEquals(configs, _image))
            {
                _resolved = resolved;
                Apply(configs);
                string cause = $"{PerIpOverrides}: host {string.Join(", ", unknown)} does not resolve";
                conditions.Report(NotResolved, PerIpOverrides, unknown.Count == 0 ? null : new(cause));
            }
        }
    }

    private void Apply(ConfigsImage configs)
    {
        ConnectionLimits limits = new()
        {
            MaxConnections = _configs.BrokerInt(configs, MaxConnections),
            MaxByListener = OfListeners(configs, MaxConnections),
            MaxPerAddress = _configs.BrokerInt(configs, PerIp),
            MaxByAddress = OfAddresses(configs),
            CreationRate = _configs.BrokerInt(configs, CreationRate),
            CreationRates = OfListeners(configs, CreationRate),
            AddressRates = _addresses,
        };
        foreach (ConnectionQuota quota in quotas)
        {
            quota.Update(limits);
        }
    }

    /// <summary>Reads listener.name.NAME.KEY for each listener. Skips values that are not numbers.</summary>
    private Dictionary<string, int> OfListeners(ConfigsImage configs, string key)
    {
        Dictionary<string, int> found = new(StringComparer.Ordinal);
        foreach (ListenerAddress listener in config.Listeners)
        {
            string name = listener.KeyPrefix + key;
            string? text = configs.For(ConfigResource.Broker(config.NodeId)).GetValueOrDefault(name)
                ?? configs.For(ConfigResource.DefaultBroker).GetValueOrDefault(name)
                ?? config.Properties.GetValueOrDefault(name);
            if (int.TryParse(text, CultureInfo.InvariantCulture, out int value))
            {
                found[listener.Name] = value;
            }
        }

        return found;
    }

    /// <summary>Returns the overrides by address, written as the listeners write a client's address.</summary>
    private Dictionary<string, int> OfAddresses(ConfigsImage configs)
    {
        Dictionary<string, int> counts = new(StringComparer.Ordinal);
        foreach ((string host, int count) in Overrides(configs))
        {
            foreach (IPAddress address in
                IPAddress.TryParse(host, out IPAddress? literal) ? [literal] : _resolved.GetValueOrDefault(host, []))
            {
                counts[(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()] = count;
            }
        }

        return counts;
    }

    private Dictionary<string, int> Overrides(ConfigsImage configs) =>
        AddressText.TryParseHostCounts(_configs.BrokerValue(configs, PerIpOverrides) ?? "") ?? [];
}
