using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-broker-api-versions</c>.</summary>
internal sealed class ApiVersionsTool : KafkaCommand
{
    public override string Syntax => $"""
        This tool helps to retrieve broker version information.
        {ServerSyntax}
        """;

    // Health checks use this tool because, unlike the others, it does not wait for a broker.
    protected override Dictionary<string, string> AdminProperties()
    {
        Dictionary<string, string> properties = base.AdminProperties();
        properties["bootstrap.resolve.timeout.ms"] = "250";
        properties.TryAdd("request.timeout.ms", "5000");
        properties.TryAdd("default.api.timeout.ms", properties["request.timeout.ms"]);
        return properties;
    }

    protected override async Task RunAsync()
    {
        ClusterDescription cluster;
        try
        {
            cluster = await Admin.Cluster.DescribeAsync();
        }
        catch (KafkaException error)
        {
            throw new CommandException(
                $"Request METADATA failed on brokers [{Args["bootstrap-server"]}]: {error.Message}");
        }

        foreach (BrokerNode broker in cluster.Brokers)
        {
            string node = $"{broker.Address} (id: {broker.Id} rack: {broker.Rack ?? "null"} isFenced: false)";
            try
            {
                var apis = (await Admin.Cluster.DescribeApisAsync(broker.Id)).ToDictionary(api => api.Key, Describe);
                foreach (ApiInfo known in ApiTable.All.Where(api => api.Listeners.HasFlag(ApiListeners.Broker)))
                {
                    apis.TryAdd(known.Key, $"{known.Name}({(int)known.Key}): UNSUPPORTED");
                }

                Print($"{node} -> (\n\t{apis.OrderBy(api => api.Key).Select(api => api.Value).Joined(",\n\t")}\n)");
            }
            catch (KafkaException error)
            {
                Print($"{node} -> ERROR: {KafkaErrors.WithClass(error)}");
            }
        }
    }

    private static string Describe(ApiRange api)
    {
        ApiInfo? known = ApiTable.Get(api.Key);
        string versions =
            api.MinVersion == api.MaxVersion ? $"{api.MinVersion}" : $"{api.MinVersion} to {api.MaxVersion}";
        return $"{known?.Name ?? "UNKNOWN"}({(int)api.Key}): {versions}" + known switch
        {
            null => "",
            _ when known.LatestUnstable < api.MinVersion => " [unusable: node too new]",
            _ when known.LowestVersion > api.MaxVersion => " [unusable: node too old]",
            _ => $" [usable: {Math.Min(known.LatestUnstable, api.MaxVersion)}]",
        };
    }
}
