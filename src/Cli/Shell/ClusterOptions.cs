using System.CommandLine;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Cli;

/// <summary>The connection, timeout and output options of all commands that use a cluster.</summary>
internal sealed class ClusterOptions
{
    private readonly Option<string> _servers = new("--bootstrap-server", "-b")
    {
        Description = "Bootstrap brokers as comma-separated host:port (or KRAFTSHARP_BOOTSTRAP)",
        DefaultValueFactory = _ => DefaultServers(Environment.GetEnvironmentVariable),
        HelpName = "servers",
        Recursive = true,
    };

    private readonly Option<int> _timeout = new("--timeout-ms")
    {
        Description = "Timeout of cluster operations in milliseconds",
        DefaultValueFactory = _ => 10_000,
        HelpName = "ms",
        Recursive = true,
    };

    private readonly Option<FileInfo?> _config = new("--command-config")
    {
        Description = "Client properties file, as for Kafka's tools (or KRAFTSHARP_COMMAND_CONFIG)",
        HelpName = "file",
        Recursive = true,
    };

    private readonly Option<OutputFormat> _format = new("--output")
    {
        Description = "Output format: text, tsv (with a header row) or json",
        HelpName = "text|tsv|json",
        Recursive = true,
    };

    public ClusterOptions()
    {
        _format.CompletionSources.Clear(); // the enum names would be duplicates
        _format.CompletionSources.Add("text", "tsv", "json");
    }

    /// <summary>Adds the options to a command and its subcommands.</summary>
    public Command AddTo(Command command)
    {
        command.Add(_servers);
        command.Add(_timeout);
        command.Add(_config);
        command.Add(_format);
        return command;
    }

    /// <summary>Returns the first three nodes of <c>scripts/cluster.sh</c>, and with its default ports also a single
    /// server.</summary>
    public static string DefaultServers(Func<string, string?> environment)
    {
        if (environment("KRAFTSHARP_BOOTSTRAP") is { Length: > 0 } servers)
        {
            return servers;
        }

        string portBase = environment("KRAFTSHARP_PORT_BASE") is { Length: > 0 } first ? first : "9092";
        string portStep = environment("KRAFTSHARP_PORT_STEP") is { Length: > 0 } second ? second : "10000";
        if (!ushort.TryParse(portBase, out ushort start) || !ushort.TryParse(portStep, out ushort step)
            || start + step > ushort.MaxValue)
        {
            return "";
        }

        return string.Join(',', Enumerable.Range(1, 3).Select(node => start + (node * step))
            .Concat((start, step) == (9092, 10000) ? [start] : [])
            .Where(port => port <= ushort.MaxValue).Select(port => $"127.0.0.1:{port}"));
    }

    /// <summary>Returns how many of the first addresses surely belong to one cluster. The last default address is a
    /// single server, which can run beside the nodes of <c>scripts/cluster.sh</c>.</summary>
    public static int ServersOfOneCluster(string servers) =>
        servers.Split(',').Length - (servers == DefaultServers(_ => null) ? 1 : 0);

    public OutputFormat FormatOf(ParseResult arguments) => arguments.GetValue(_format);

    public bool HasTimeout(ParseResult arguments) => arguments.GetResult(_timeout) is { Implicit: false };

    /// <summary>Reads the file of <c>--command-config</c> and adds the address and the timeout.</summary>
    public Dictionary<string, string> ReadProperties(ParseResult arguments)
    {
        Usage.RejectIf(arguments.GetValue(_timeout) <= 0, "--timeout-ms must be 1 or more");
        string? path = arguments.GetValue(_config)?.FullName
            ?? Environment.GetEnvironmentVariable("KRAFTSHARP_COMMAND_CONFIG");
        Dictionary<string, string> properties = path is { Length: > 0 }
            ? new(PropertyFile.Parse(TextFile.Read(path)), StringComparer.Ordinal)
            : [];
        properties.TryAdd("client.id", "kraftsharp-cli");
        if (!HasTimeout(arguments) && !properties.Keys.Any(key => key is ClientConfig.TimeoutKey or "max.block.ms"))
        {
            // The default of --timeout-ms must not make the client wait for a closed port.
            properties.TryAdd("bootstrap.resolve.timeout.ms", "250");
        }

        ClientConfig config = new ClientConfig(arguments, properties, static _ => { })
            .Bind("bootstrap.servers", _servers).Bind(ClientConfig.TimeoutKey, _timeout);
        return config["bootstrap.servers"] is { Length: > 0 } ? properties : throw new ArgumentException(
            "no broker address: the list is empty, or KRAFTSHARP_PORT_BASE and KRAFTSHARP_PORT_STEP give no valid "
            + "port; use -b HOST:PORT");
    }
}
