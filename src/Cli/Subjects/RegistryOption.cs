using System.CommandLine;
using System.Runtime.CompilerServices;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Finds the schema registry of a command's cluster, and logs in with the keys of its client config.</summary>
internal sealed class RegistryOption
{
    private const int UsualPort = 8081;
    private const string AdminPath = "/v1/schema-registry";

    private static readonly string[] OwnKeys = [OwnConfigs.RegistryListeners, OwnConfigs.RegistryOptionalListeners];
    private static readonly string[] AdminKeys = [OwnConfigs.AdminAdvertised, OwnConfigs.AdminListeners];

    public Option<string?> Url { get; } = new("--registry")
    {
        Description = "Schema registry URLs, comma-separated (or KRAFTSHARP_REGISTRY; default: that of the cluster)",
        HelpName = "urls",
        Recursive = true,
    };

    /// <summary>Connects to the URLs that the user gave, which can be any service, or else to the cluster's registry.
    /// </summary>
    /// <exception cref="ToolException">No registry of the cluster was found.</exception>
    public async Task<SchemaRegistryClient> ConnectAsync(ToolContext context, CancellationToken cancellation) =>
        Connect(context.Config(warns: false), GivenUrls(context) ?? await DiscoverAsync(context, cancellation));

    public string? GivenUrls(ToolContext context) => context.Value(Url) ?? context.Profile?.Registry
        ?? context.Config(warns: false).ForRegistry()["url"] ?? context.Variable(ClusterOptions.RegistryVariable);

    /// <summary>True if the user or a broker gives an address at which a registry should be. Apache Kafka gives none,
    /// and neither does a broker to a user who may not read its settings.</summary>
    public async Task<bool> HasAddressAsync(ToolContext context, CancellationToken cancellation)
    {
        if (GivenUrls(context) is not null)
        {
            return true;
        }

        await using KafkaAdmin admin = context.Admin(warns: false);
        return await AdminEndpoints.ReadListenersAsync(context, admin, [.. OwnKeys, .. AdminKeys], cancellation)
            .AnyAsync(broker => broker.Urls is [_, ..], cancellation);
    }

    // Checks the cluster id of each registry that the brokers' configs name. Such an address can lead to another
    // program, if that program took the port first, or if the broker runs in a container.
    private static async Task<string> DiscoverAsync(ToolContext context, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.Admin(warns: false);
        string cluster = (await admin.Cluster.DescribeAsync(cancellation: cancellation)).ClusterId;
        List<string> failures = [];
        List<SchemaRegistryException> errors = [];
        string hint = "give its address with --registry URL; a node serves it on schema.registry.listeners, and at "
            + $"the path {AdminPath} of its console";
        await foreach (Uri url in CandidatesAsync(context, admin, cancellation).Distinct())
        {
            try
            {
                using SchemaRegistryClient registry = Connect(context.Config(warns: false), url.AbsoluteUri);
                string? owner = await registry.GetClusterIdAsync(cancellation);
                if (owner == cluster)
                {
                    return url.AbsoluteUri;
                }

                failures.Add($"{url.Authority} belongs to cluster {owner}");
            }
            catch (SchemaRegistryException error)
            {
                failures.Add(error.ErrorCode == 0 ? error.Message : $"{url.Authority}: {error.Message}");
                errors.Add(error);
            }
        }

        SchemaRegistryException? denial = errors.FindLast(error => error.ErrorCode is 401 or 403);
        throw new ToolException(
            string.Join("; ", failures.Prepend($"found no schema registry of cluster {cluster}")),
            denial is null ? hint : RegistryErrors.Explain(denial)!.Hint,
            cause: denial ?? errors.Find(RegistryErrors.IsOutage));
    }

    // A node without a listener for the registry still serves it on its admin endpoint.
    private static async IAsyncEnumerable<Uri> CandidatesAsync(
        ToolContext context, KafkaAdmin admin, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach ((BrokerNode broker, _, Uri[]? urls) in AdminEndpoints.ReadListenersAsync(
            context, admin, OwnKeys, cancellation))
        {
            foreach (Uri url in urls ?? [new UriBuilder("http", broker.Host, UsualPort).Uri])
            {
                yield return url;
            }
        }

        await foreach ((_, _, Uri[]? urls) in AdminEndpoints.ReadListenersAsync(
            context, admin, AdminKeys, cancellation))
        {
            foreach (Uri url in urls ?? [])
            {
                yield return new Uri(url, AdminPath);
            }
        }
    }

    public static SchemaRegistryClient Connect(ClientConfig client, string urls)
    {
        ClientConfig config = client.ForRegistry();
        return new SchemaRegistryClient(new SchemaRegistryOptions
        {
            Urls = urls,
            Credentials = config[ClientConfig.RegistryLoginKey]?.Split(':', 2) is [var user, var password]
                ? new(user, password)
                : HttpLogin.CredentialsFor(config, urls.Split(',')),
            Timeout = HttpLogin.TimeoutOf(config),
            Tls = urls.Contains("https:", StringComparison.OrdinalIgnoreCase) ? HttpLogin.TlsOf(config) : null,
        });
    }
}
