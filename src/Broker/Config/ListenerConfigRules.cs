using System.Net;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>Kafka's rules between the keys that describe listeners.</summary>
internal static class ListenerConfigRules
{
    private const string Listeners = "listeners";
    private const string Advertised = "advertised.listeners";
    private const string ControllerNames = "controller.listener.names";
    private const string InterBroker = "inter.broker.listener.name";

    public static void Check(NodeConfig config)
    {
        string[] names = [.. config.Listeners.Select(listener => listener.Name)];
        config.Require(names.Distinct().Count() == names.Length, Listeners, "each listener needs a different name");
        CheckPorts(config);
        CheckRoles(config, names);
        CheckProtocols(config, names);
        CheckAdvertised(config, names);
        config.Require(config.GetList("early.start.listeners").All(names.Contains), "early.start.listeners",
            $"it may contain only names from listeners ({string.Join(", ", names)})");
        foreach (ListenerAddress listener in config.Listeners)
        {
            foreach (string key in IgnoredKeys.ReadPerListener)
            {
                string name = listener.KeyPrefix + key;
                config.Require(!config.IsSet(name) || BrokerConfigs.All[key].Check(config.Properties[name]) is null,
                    name, "it must be a number, at least 0");
            }
        }
    }

    // KIP-797 lets one IPv4 and one IPv6 address share a port.
    private static void CheckPorts(NodeConfig config)
    {
        foreach (IGrouping<int, string> hosts in config.Listeners.GroupBy(one => one.Port, one => one.Host))
        {
            bool isDualStack = hosts.ToArray() is [var first, var second]
                && ((IsIPv4(first) && IsIPv6(second)) || (IsIPv6(first) && IsIPv4(second)));
            config.Require(hosts.Key == 0 || hosts.Count() == 1 || isDualStack, Listeners,
                $"port {hosts.Key} is used twice, which is allowed only for one IPv4 and one IPv6 address");
        }
    }

    // Accepts only the usual spelling of an address, as Kafka does. The parser of .NET would also accept octal,
    // hexadecimal and short forms of IPv4, and an IPv6 address with an empty zone.
    private static bool IsIPv4(string host) =>
        !host.Contains(':') && IPAddress.TryParse(host, out IPAddress? address) && address.ToString() == host;

    private static bool IsIPv6(string host) => host.Contains(':') && host[^1] != '%' && IPAddress.IsValid(host);

    private static void CheckRoles(NodeConfig config, string[] names)
    {
        IReadOnlyList<string> controllers = config.ControllerListenerNames;
        string listed = $"{ControllerNames} ({string.Join(", ", controllers)})";
        config.Require(controllers.Count > 0, ControllerNames, "at least one name");
        config.Require(
            config.GetList(ControllerNames).SequenceEqual(controllers)
                || (!config.IsController && config.IsSet(SecurityProtocolMap.Key)),
            ControllerNames, "write the names in upper case");
        config.Require(!config.IsController || controllers.All(names.Contains), Listeners,
            $"a controller needs a listener for each of {listed}");
        config.Require(config.IsController || !controllers.Any(names.Contains), Listeners,
            $"with process.roles=broker it must not contain any of {listed}");
        config.Require(config.IsBroker || names.All(controllers.Contains), Listeners,
            $"with process.roles=controller it may contain only {listed}");
        config.Require(!config.IsSet(InterBroker) || !controllers.Contains(config.InterBrokerListener), InterBroker,
            $"it must not be one of {listed}");
    }

    private static void CheckProtocols(NodeConfig config, string[] names)
    {
        config.Require(!config.IsSet(InterBroker) || !config.IsSet("security.inter.broker.protocol"), InterBroker,
            $"set only one of {InterBroker} and security.inter.broker.protocol");
        foreach (string name in names.Concat(config.ControllerListenerNames)
            .Concat(config.AdvertisedListeners.Select(listener => listener.Name)))
        {
            config.Require(config.SecurityProtocols.ContainsKey(name), SecurityProtocolMap.Key,
                $"no security protocol is defined for listener {name}; each name in {Listeners}, {Advertised} and "
                + $"{ControllerNames} needs an entry such as {name}:PLAINTEXT");
        }

        config.Require(!config.IsSet(InterBroker) || config.SecurityProtocols.ContainsKey(config.InterBrokerListener),
            InterBroker, $"it has no entry in {SecurityProtocolMap.Key}");
    }

    private static void CheckAdvertised(NodeConfig config, string[] names)
    {
        IReadOnlyList<ListenerAddress> all = config.AdvertisedListeners;
        config.Require(all.DistinctBy(listener => listener.Name).Count() == all.Count, Advertised,
            "each listener needs a different name");
        config.Require(
            !all.Any(listener => listener.Host == "0.0.0.0" && names.Contains(listener.Name)), Advertised,
            "clients cannot connect to 0.0.0.0; set it to a routable address (the default is the value of listeners)");
        if (!config.IsBroker)
        {
            return;
        }

        string[] ofBroker = [.. all.Select(listener => listener.Name).Except(config.ControllerListenerNames)];
        config.Require(ofBroker.Length > 0, config.IsSet(Advertised) ? Advertised : Listeners,
            $"a broker needs a listener that is not in {ControllerNames}");
        config.Require(ofBroker.All(names.Contains), Advertised,
            $"{string.Join(", ", ofBroker.Except(names))} is not among listeners");
        config.Require(ofBroker.Contains(config.InterBrokerListener), InterBroker,
            $"it must be one of {Advertised} ({string.Join(", ", ofBroker)}), not {config.InterBrokerListener} "
            + "(the default is the value of security.inter.broker.protocol)");
    }
}
