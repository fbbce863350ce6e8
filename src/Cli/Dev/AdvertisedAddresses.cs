using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Cli.Dev;

/// <summary>
/// Finds the addresses that a node advertises but does not listen at. It only resolves them and connects to none,
/// because an unrelated program could be listening there.
/// </summary>
internal static class AdvertisedAddresses
{
    private const string Key = "advertised.listeners";
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns warnings, not errors: a proxy or a container can make such an address right.</summary>
    public static async Task<List<string>> CheckAsync(NodeFiles node, CancellationToken cancellation)
    {
        List<string> warnings = [];
        foreach ((ListenerAddress own, ListenerAddress told) in
            from told in Read(node, Key)
            join own in Read(node, "listeners") on told.Name equals own.Name
            select (own, told))
        {
            if ((told.Port != 0 && told.Port != own.Port) || !await LeadsToAsync(told.Host, own, cancellation))
            {
                warnings.Add(
                    $"{Key} sends the clients of {own.Name} to {told.Host}:{told.Port}, but the node listens at "
                    + $"{own.Host}:{own.Port}. They fail, unless something forwards that address. Correct "
                    + $"the setting in {node.Config}, or in the file of --config");
            }
        }

        return warnings;
    }

    private static ListenerAddress[] Read(NodeFiles node, string key)
    {
        try
        {
            return Array.ConvertAll(node.List(key), text => ListenerAddress.Parse(key, text));
        }
        catch (NodeConfigException)
        {
            return []; // the node names this when it starts
        }
    }

    private static async Task<bool> LeadsToAsync(string host, ListenerAddress own, CancellationToken cancellation)
    {
        if (host == own.Host)
        {
            return true;
        }

        IPAddress[] addresses = await ResolveAsync(host, cancellation);
        return own.IsWildcard
            ? Array.Exists(addresses, LocalPorts.IsOfThisMachine)
            : addresses.Intersect(await ResolveAsync(own.Host, cancellation)).Any();
    }

    /// <param name="host">Empty for the name of this machine, as in Kafka.</param>
    private static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellation)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host, cancellation).WaitAsync(LookupTimeout, cancellation);
        }
        catch (Exception error) when (error is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }
}
