using System.CommandLine;
using KRaftSharp.Cli.Input;
using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Cli.Dev;

/// <summary>The options of the <c>dev</c> commands. Each value can also come from an environment variable.</summary>
internal sealed class DevOptions
{
    private readonly VariableOption _data =
        new("--data", "DIR", "DATA", "Directory of the cluster (default: ./data)") { Recursive = true };

    private readonly VariableOption _nodes = new("--nodes", "N", "NODES", "Number of nodes (default: 3)");

    private readonly VariableOption _portBase = new(
        "--port-base", "PORT", "PORT_BASE",
        "Node I serves clients at I * step + this port (default: 9092). All other ports follow it");

    private readonly VariableOption _controllerBase = new(
        "--controller-port-base", "PORT", "CONTROLLER_PORT_BASE",
        "The same for the controller (default: --port-base + 1)");

    private readonly VariableOption _adminBase = new(
        "--admin-port-base", "PORT", "ADMIN_PORT_BASE",
        "The same for the console (default: 8080, or another --port-base + 2). The schema registry has the next port "
        + "if the step is 1000 or more");

    private readonly VariableOption _portStep = new(
        "--port-step", "N", "PORT_STEP", "Distance between the ports of two nodes (default: 10000)");

    private readonly VariableOption _config = new(
        "--config", "FILE", "CONFIG",
        "Settings to add to each node; {id} is the node and {data} the directory. A change restarts the nodes");

    private readonly VariableOption _release = new(
        "--release-version", "V", "RELEASE_VERSION", "Format new data for a release such as 4.2 (default: the latest)");

    private readonly VariableOption _timeout = new(
        "--timeout", "SECONDS", "START_TIMEOUT", "The same as --wait-ms, in seconds");

    private readonly Option<int> _wait = WaitOption.Create();

    private readonly Option<bool> _fresh = new("--fresh") { Description = "Delete the old cluster and its data first" };

    private readonly Option<bool> _secure = new("--secure")
    {
        Description = "Use TLS, SASL and ACLs, with the users admin and alice; prints the lines that clients need",
    };

    private readonly Option<bool> _separate = new("--separate")
    {
        Description = "Run N brokers and N controllers; the controllers are the nodes 101, 102, ...",
    };

    // These three are for scripts/cluster.sh, which builds or finds the programs.
    private readonly Option<bool> _script = new("--script") { Hidden = true, Recursive = true };
    private readonly Option<bool> _native = new("--native") { Hidden = true };
    private readonly Option<bool> _kafka = new("--kafka") { Hidden = true };

    public Option[] OfAll => [_data, _script];

    public Option[] OfStart => [_release, _wait, _timeout, _kafka];

    public Option[] OfUp =>
    [
        _nodes, _fresh, _secure, _separate, _config, _portBase, _controllerBase, _adminBase, _portStep, _native,
        .. OfStart,
    ];

    public bool IsScript(ParseResult arguments) => arguments.GetValue(_script);

    public bool HasFolder(ParseResult arguments) => _data.Text(arguments) is not null;

    public ClusterFolder ReadFolder(ParseResult arguments) => new(_data.Text(arguments) ?? "data");

    public StartOptions ReadStart(ParseResult arguments) => new(
        arguments.GetResult(_wait) is not { Implicit: false } && _timeout.Number(arguments) is { } seconds
            ? TimeSpan.FromSeconds(seconds)
            : TimeSpan.FromMilliseconds(Math.Max(arguments.GetValue(_wait), 0)),
        _release.Text(arguments), arguments.GetValue(_kafka));

    public UpOptions ReadUp(ParseResult arguments)
    {
        string? lines = _config.Text(arguments) is { } file
            ? PropertyWarnings.Read(file, arguments.InvocationConfiguration.Error.WriteLine)
            : null;
        _ = PropertyFile.Parse(lines ?? ""); // Text that cannot be read must not get into the nodes' configs.
        PlanOptions given = new(
            _nodes.Number(arguments), _portBase.Number(arguments), _controllerBase.Number(arguments),
            _adminBase.Number(arguments), _portStep.Number(arguments), arguments.GetValue(_separate), lines,
            _release.Text(arguments));
        return new UpOptions(
            given, ReadStart(arguments), arguments.GetValue(_fresh), arguments.GetValue(_secure),
            arguments.GetValue(_native));
    }

    /// <summary>An option whose default is the variable KRAFTSHARP_NAME.</summary>
    private sealed class VariableOption : Option<string?>
    {
        private readonly string _variable;

        public VariableOption(string name, string helpName, string variable, string description)
            : base(name)
        {
            _variable = $"KRAFTSHARP_{variable}";
            (HelpName, Description) = (helpName, $"{description}. Variable: {_variable}");
        }

        public string? Text(ParseResult arguments) =>
            (arguments.GetValue(this) ?? Environment.GetEnvironmentVariable(_variable)) is { Length: > 0 } text
                ? text
                : null;

        public int? Number(ParseResult arguments) => Text(arguments) is { } text
            ? NodeFiles.ParseNumber(text) ?? throw new DevException($"'{text}' is not a number")
            : null;
    }
}
