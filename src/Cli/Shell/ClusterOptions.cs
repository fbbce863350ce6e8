using System.CommandLine;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Cli;

/// <summary>The connection, timeout and output options of all commands that use a cluster.</summary>
internal sealed class ClusterOptions
{
    private const string ServersVariable = "KRAFTSHARP_BOOTSTRAP";
    private const string ConfigVariable = "KRAFTSHARP_COMMAND_CONFIG";
    private const string PortVariable = "KRAFTSHARP_PORT_BASE";
    public const string ClientId = "kraftsharp-cli";
    public const string AdminVariable = "KRAFTSHARP_ADMIN";
    public const string RegistryVariable = "KRAFTSHARP_REGISTRY";

    private static readonly string[] ClusterVariables =
        [ServersVariable, ConfigVariable, PortVariable, AdminVariable, RegistryVariable];

    private readonly Func<string, string?> _environment;

    private readonly Option<string?> _profile = new("--profile")
    {
        Description = "A cluster that 'kraftsharp profiles set' has stored (or KRAFTSHARP_PROFILE)",
        HelpName = "name",
        Recursive = true,
    };

    private readonly Option<string> _servers = new("--bootstrap-server", "-b")
    {
        Description = "Bootstrap brokers as comma-separated host:port (or KRAFTSHARP_BOOTSTRAP)",
        HelpName = "servers",
        Recursive = true,
    };

    private readonly Option<int> _timeout = new("--timeout-ms")
    {
        Description = "Timeout of cluster operations in milliseconds, or with a unit such as 30s",
        CustomParser = UnitOption.Parse,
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

    /// <param name="environment">Returns the value of an environment variable.</param>
    public ClusterOptions(Func<string, string?> environment)
    {
        _environment = environment;
        _servers.DefaultValueFactory = _ => DefaultServers(environment);
        _profile.CompleteWith(Completions.Profiles(this));
        _format.CompletionSources.Clear(); // the enum names would be duplicates
        _format.CompletionSources.Add("text", "tsv", "json");
    }

    public string LocalServers => DefaultServers(name => name == ServersVariable ? null : Variable(name));

    public string? ProfilesPath => ProfileFile.PathOf(Variable);

    /// <summary>Returns an environment variable, or null if it is empty.</summary>
    public string? Variable(string name) => _environment(name) is { Length: > 0 } value ? value : null;

    /// <summary>Adds the options to a command and its subcommands.</summary>
    public Command AddTo(Command command)
    {
        command.Add(_servers);
        command.Add(_timeout);
        command.Add(_config);
        command.Add(_profile);
        return AddFormatTo(command);
    }

    public Command AddFormatTo(Command command)
    {
        command.Add(_format);
        return command;
    }

    /// <summary>
    /// Returns the bootstrap servers of a command that names none. Without KRAFTSHARP_BOOTSTRAP, these are the first
    /// three nodes of the cluster of <c>dev up</c>. With the default ports, a single server on port 9092 follows them.
    /// </summary>
    public static string DefaultServers(Func<string, string?> environment)
    {
        if (environment(ServersVariable) is { Length: > 0 } servers)
        {
            return servers;
        }

        string portBase = environment(PortVariable) is { Length: > 0 } first ? first : "9092";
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
    /// single server, which can run beside the nodes of the local cluster.</summary>
    public static int ServersOfOneCluster(string servers) =>
        servers.Split(',').Length - (IsGuess(servers) ? 1 : 0);

    /// <summary>True for the addresses that the tool tries if nothing names a cluster.</summary>
    public static bool IsGuess(string servers) => servers == DefaultServers(_ => null);

    /// <summary>True for the options that <see cref="AddTo"/> adds.</summary>
    public static bool IsGeneral(Option option) => option.Recursive && option.Name
        is "--bootstrap-server" or "--timeout-ms" or "--command-config" or "--profile" or "--output";

    public OutputFormat FormatOf(ParseResult arguments) => arguments.GetValue(_format);

    public bool HasTimeout(ParseResult arguments) => arguments.GetResult(_timeout) is { Implicit: false };

    /// <summary>
    /// Returns the profile of a command, or null. Options rank above environment variables, and variables above the
    /// default profile. A profile is not used if something of higher rank names a cluster, because that cluster must
    /// not get the profile's credentials or registry.
    /// </summary>
    public Profile? ProfileOf(ParseResult arguments)
    {
        string? name = arguments.GetValue(_profile);
        bool hasServers = arguments.GetResult(_servers) is { Implicit: false };
        if (name is null && (hasServers || arguments.GetValue(_config) is not null))
        {
            return null;
        }

        name ??= Variable("KRAFTSHARP_PROFILE");
        if (name is null && ClusterVariables.Any(variable => Variable(variable) is not null))
        {
            return null;
        }

        ProfileFile file = ProfileFile.Read(ProfilesPath);
        return (name ?? file.Default) is { } chosen ? file.Get(chosen) : null;
    }

    public bool HasProfile(ParseResult arguments) => arguments.GetValue(_profile) is not null;

    /// <summary>Reads the file of <c>--command-config</c> and adds the address and the timeout.</summary>
    public Dictionary<string, string> ReadProperties(ParseResult arguments, Profile? profile, Action<string> warn)
    {
        Usage.RejectIf(arguments.GetValue(_timeout) <= 0, "--timeout-ms must be 1 or more");
        string? path = arguments.GetValue(_config)?.FullName
            ?? (profile is null ? Variable(ConfigVariable) : profile.CommandConfig);
        Dictionary<string, string> properties = path is not null
            ? new(PropertyFile.Parse(PropertyWarnings.Read(path, warn)), StringComparer.Ordinal)
            : [];
        if (profile is not null)
        {
            properties["bootstrap.servers"] = profile.BootstrapServer;
        }

        properties.TryAdd("client.id", ClientId);
        if (!HasTimeout(arguments) && !properties.Keys.Any(key => key is ClientConfig.TimeoutKey or "max.block.ms"))
        {
            // Unless the user has chosen a timeout, fail quickly if no broker listens. Otherwise the client would retry
            // a closed port for the whole default of --timeout-ms.
            properties.TryAdd("bootstrap.resolve.timeout.ms", "250");
        }

        ClientConfig config = new ClientConfig(arguments, properties, static _ => { })
            .Bind("bootstrap.servers", _servers).Bind(ClientConfig.TimeoutKey, _timeout);
        return config["bootstrap.servers"] is { Length: > 0 } ? properties : throw new ArgumentException(
            "no broker address: the list is empty, or KRAFTSHARP_PORT_BASE and KRAFTSHARP_PORT_STEP give no valid "
            + "port; use -b HOST:PORT");
    }
}
