using System.CommandLine;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli;

/// <summary>Finds the admin endpoints of a cluster, and logs in to them with the tool's client config.</summary>
internal sealed class AdminEndpoints
{
    private const string TokenVariable = "KRAFTSHARP_ADMIN_TOKEN";

    public const string LoginHint = $"set {TokenVariable}, or give --command-config a user with READ on the topic; "
        + "a password is sent only over https or to a loopback address";

    public Option<string?> Urls { get; } = new("--admin")
    {
        Description = "Admin endpoint URLs, comma-separated (or KRAFTSHARP_ADMIN; default: from the brokers' settings)",
        HelpName = "urls",
    };

    /// <summary>Returns the URLs that the user gave, if any.</summary>
    public Uri[] Given(ToolContext context) =>
    [
        .. (context.Value(Urls) ?? context.Profile?.Admin ?? context.Variable(ClusterOptions.AdminVariable) ?? "")
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(text => Parse(text) ?? throw new ArgumentException(
                $"--admin needs http://host:port, not '{text[(text.LastIndexOf('@') + 1)..]}'")),
    ];

    /// <summary>Reads the URLs from the brokers' configs, and returns each as soon as its broker responds.</summary>
    /// <exception cref="ToolException">The user may not read the configs.</exception>
    public static async IAsyncEnumerable<Uri> DiscoverAsync(
        ToolContext context, KafkaAdmin admin, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach ((_, ErrorCode error, Uri[]? urls) in ReadListenersAsync(
            context, admin, [OwnConfigs.AdminAdvertised, OwnConfigs.AdminListeners], cancellation))
        {
            if (error == ErrorCode.ClusterAuthorizationFailed)
            {
                throw new ToolException(
                    "reading the admin address from the brokers' settings needs DESCRIBE_CONFIGS on the cluster",
                    "give the address of the console with --admin URL or KRAFTSHARP_ADMIN", error);
            }

            foreach (Uri url in urls ?? [])
            {
                yield return url;
            }
        }
    }

    /// <summary>
    /// Returns the URLs of each broker's HTTP listeners, as soon as that broker responds. The URLs are null if the
    /// broker does not know the config keys, or does not show them to this user.
    /// </summary>
    public static async IAsyncEnumerable<(BrokerNode Broker, ErrorCode Error, Uri[]? Urls)> ReadListenersAsync(
        ToolContext context, KafkaAdmin admin, string[] keys, [EnumeratorCancellation] CancellationToken cancellation)
    {
        ConfigDetail detail = new() { Keys = keys };
        var brokers = (await admin.Cluster.DescribeAsync(cancellation: cancellation)).Brokers;
        var calls = brokers.Select(async broker =>
            (broker, await admin.Configs.DescribeAsync([ConfigResource.Broker(broker.Id)], detail, cancellation)));
        await foreach (var call in Task.WhenEach(calls))
        {
            (BrokerNode broker, var results) = await call;
            var configs = results.Values.Single();
            Uri[]? urls = configs.IsOk && configs.Value is [_, ..] entries
                ? [.. entries.SelectMany(one => one.Value?.Split(',') ?? [])
                    .Select(text => Resolve(text, broker.Host)).OfType<Uri>()]
                : null;
            yield return (broker, configs.Error, urls);
        }
    }

    public static HttpClient Connect(ToolContext context, Uri url)
    {
        ClientConfig config = context.Config(warns: false);
        SocketsHttpHandler handler = new()
        {
            ConnectCallback = Dialer.DialHttpAsync,
            UseProxy = false,
            AllowAutoRedirect = false,
            MaxResponseDrainSize = 0,
            SslOptions = url.Scheme == "https" ? HttpLogin.TlsOf(context.Config(warns: false)) : new(),
        };
        HttpClient http = new(handler) { BaseAddress = url, Timeout = HttpLogin.TimeoutOf(config) };
        if (Environment.GetEnvironmentVariable(TokenVariable)?.Trim() is { Length: > 0 } token)
        {
            http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        }
        else if (HttpLogin.CredentialsFor(config, url.AbsoluteUri) is { } login)
        {
            http.DefaultRequestHeaders.Authorization =
                new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{login.UserName}:{login.Password}")));
        }

        return http;
    }

    /// <summary>Returns the URL of a broker's listener, or null if it is on the loopback of another machine.</summary>
    internal static Uri? Resolve(string listener, string brokerHost)
    {
        Uri? url = Parse(listener.Trim().Replace("://:", "://0.0.0.0:", StringComparison.Ordinal));
        bool isLocal = IPAddress.TryParse(brokerHost, out IPAddress? address) ? IPAddress.IsLoopback(address)
            : brokerHost == "localhost" || brokerHost.Split('.')[0] == Environment.MachineName;
        return url switch
        {
            { Host: "0.0.0.0" or "[::]" } => new UriBuilder(url) { Host = brokerHost }.Uri,
            { IsLoopback: true } when !isLocal => null,
            _ => url,
        };
    }

    private static Uri? Parse(string text) => Uri.TryCreate(
        text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}", UriKind.Absolute, out Uri? url)
        && url.Scheme is "http" or "https" ? url : null;
}
