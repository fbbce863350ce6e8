using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>One run of a command that has the arguments, output and exit code of a Kafka tool.</summary>
internal abstract class KafkaCommand
{
    protected const string ConfigSyntax = "--command-config FILE  Client properties, such as security.protocol";

    protected const string ServerSyntax =
        "--bootstrap-server SERVERS  Required. Comma-separated brokers as host:port\n" + ConfigSyntax;

    protected const string OptionalServerSyntax =
        "--bootstrap-server SERVERS  Comma-separated brokers as host:port\n" + ConfigSyntax;

    protected const string ControllerSyntax =
        "--bootstrap-controller CONTROLLERS  Connect to controllers instead of brokers\n" + OptionalServerSyntax;

    private const string KafkaVersion = "4.4.0";

    private KafkaAdmin? _admin;

    /// <summary>The summary, followed by lines in the format of <see cref="SyntaxLine"/>.</summary>
    public abstract string Syntax { get; }

    /// <summary>True if Kafka's tool parses its arguments with argparse4j.</summary>
    public virtual bool IsArgparse => false;

    /// <summary>True if the command observes <see cref="Stopping"/> to close its client.</summary>
    public virtual bool HandlesSignals => false;

    /// <summary>The start of the error line, for the tools that print errors to standard output.</summary>
    protected virtual string? ErrorPrefix => null;

    protected virtual int HelpExitCode => IsArgparse ? 0 : 1;

    /// <summary>True if an empty command line shows the help.</summary>
    protected virtual bool NeedsArguments => !Args.HasSubcommands;

    protected virtual string ConfigOption => "command-config";

    protected KafkaArguments Args { get; private set; } = null!;

    protected ToolConfiguration Io { get; private set; } = null!;

    protected CancellationToken Stopping { get; private set; }

    protected int ExitCode { get; set; }

    protected KafkaAdmin Admin => _admin ??= KafkaAdmin.Create(
        Logging(AdminOptions.FromProperties(AdminProperties())) with
        {
            UsesControllers = Args.Has("bootstrap-controller"),
        });

    public KafkaArguments Parse(string[] arguments)
    {
        Args = new KafkaArguments(Syntax, IsArgparse);
        Args.Parse(arguments.SelectMany(Expand));
        return Args;
    }

    public async Task<int> ExecuteAsync(
        string name, string[] arguments, ToolConfiguration io, CancellationToken stopping)
    {
        (Io, Stopping) = (io, stopping);
        try
        {
            Parse(arguments);
            if (Args.Has("help") || (arguments.Length == 0 && NeedsArguments))
            {
                (IsArgparse ? io.Output : io.Error).WriteLine(Args.Help);
                return HelpExitCode;
            }

            if (Args.Has("version"))
            {
                Print(KafkaVersion);
                return 0;
            }

            Args.CheckRequired();
            await RunAsync();
            return ExitCode;
        }
        catch (Exception error) when (error is OutputClosedException or OperationCanceledException)
        {
            return ExitCode;
        }
        catch (CommandException error) when (error.ShowsUsage)
        {
            Warn(IsArgparse ? $"{Args.Help}\n{name}: error: {error.Message}. Type --help for help."
                : $"{error.Message}\n\n{Args.Help}");
            return 1;
        }
        catch (Exception error) when (KafkaErrors.IsExpected(error))
        {
            (ErrorPrefix is null ? io.Error : io.Output).WriteLine(ErrorPrefix + KafkaErrors.Explain(error));
            return 1;
        }
        finally
        {
            await (_admin?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    /// <summary>Rejects the command line unless the condition holds.</summary>
    protected static void Check(bool condition, string message) =>
        CommandException.ThrowIf(!condition, message, showsUsage: true);

    protected static void FailIf(bool condition, string message) => CommandException.ThrowIf(condition, message);

    protected abstract Task RunAsync();

    protected virtual IEnumerable<string> Expand(string argument) => [argument];

    protected virtual Dictionary<string, string> AdminProperties() => ClientProperties("adminclient-1");

    protected void Print(string line = "") => Io.Output.WriteLine(line);

    protected void Print(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            Print(line);
        }
    }

    protected void PrintIf(bool condition, string line) => Print(condition ? [line] : []);

    protected void Warn(string line) => Io.Error.WriteLine(line);

    /// <summary>
    /// Warns that a list of groups or transactions is incomplete because a coordinator is unavailable, and makes the
    /// command end with 1. Kafka's tools leave out that coordinator's part silently.
    /// </summary>
    protected void ReportGap(Outcome coordinators)
    {
        if (!coordinators.IsOk)
        {
            Warn($"Error: The list is incomplete: {coordinators.Text}");
            ExitCode = 1;
        }
    }

    /// <param name="needed">The groups that the command looks for; empty for all.</param>
    protected async Task<IReadOnlyList<GroupListing>> ListGroupsAsync(params string[] needed)
    {
        IReadOnlyList<GroupListing> groups = await Admin.Groups.ListAvailableAsync();
        if (needed.Length == 0 || needed.Except(groups.Select(group => group.Id)).Any())
        {
            ReportGap(await Admin.Groups.CheckCoordinatorsAsync());
        }

        return groups;
    }

    /// <summary>Prints a client's warnings, so that a command that waits for a broker shows the cause.</summary>
    protected T Logging<T>(T options)
        where T : ClientOptions => options with
        {
            Loggers = new ClientConfig.Warnings(
                message => Warn($"[{DateTimeOffset.Now:yyyy-MM-dd HH:mm:ss,fff}] WARN {message}")),
        };

    /// <summary>Reads the properties file of one option, overridden by the key=value pairs of another.</summary>
    protected Dictionary<string, string> ReadProperties(string fileOption, string pairsOption = "")
    {
        Dictionary<string, string> properties =
            Args[fileOption] is { } file ? PropertyText.Parse(TextFile.ReadProperties(file)) : [];
        foreach (string[] pair in Args.All(pairsOption).Select(text => text.Split('=', 2)))
        {
            properties[pair[0]] = pair.Length == 2 ? pair[1] : "";
        }

        return properties;
    }

    protected Dictionary<string, string> ClientProperties(string clientId, string pairsOption = "")
    {
        Dictionary<string, string> properties = ReadProperties(ConfigOption, pairsOption);
        if ((Args["bootstrap-server"] ?? Args["bootstrap-controller"]) is { } servers)
        {
            KafkaErrors.CheckAddresses(servers);
            properties["bootstrap.servers"] = servers;
        }

        properties.TryAdd("client.id", clientId);
        // Start scripts rely on Kafka's tools waiting for a broker that is not up yet.
        properties.TryAdd("bootstrap.resolve.timeout.ms", $"{int.MaxValue}");
        return properties;
    }
}
