using System.CommandLine;
using KRaftSharp.Cli;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Tests.Unit.Cli;

/// <summary>An invalid command line has no effect, prints one line and exits with code 2.</summary>
public sealed class UsageTests
{
    [Theory]
    [InlineData(
        "kraftsharp topics create: unknown option '--partition'; did you mean --partitions",
        "topics", "create", "a", "--partition", "3")]
    [InlineData("kraftsharp topics: unknown command 'creat'; did you mean create", "topics", "creat", "a")]
    [InlineData("kraftsharp: unknown command 'topic'; did you mean topics", "topic", "list")]
    [InlineData("kraftsharp: unknown command 'kafka-streams-groups'; 'kraftsharp groups'", "kafka-streams-groups")]
    [InlineData("kraftsharp topics list: unknown option '--nope'", "topics", "list", "--nope")]
    [InlineData("kraftsharp topics create: Required argument 'topic' missing", "topics", "create")]
    [InlineData(
        "kraftsharp configs describe: Argument 'topics' not recognized. Must be one of: 'topic' 'broker'",
        "configs", "describe", "topics", "a")]
    [InlineData(
        "kraftsharp acls remove: --dry-run and --execute cannot be combined",
        "acls", "remove", "--dry-run", "--execute")]
    [InlineData("kraftsharp topics list: Invalid value 3GB for --timeout-ms", "topics", "list", "--timeout-ms", "3GB")]
    [InlineData(
        "kraftsharp topics create: --partitions must be a number, not 'three'", "topics", "create", "a", "-p", "three")]
    [InlineData("kraftsharp cluster unregister: <node> must be a whole number", "cluster", "unregister", "1.5")]
    [InlineData("kraftsharp export: --output must be one of text, ", "export", "--output", "xml")]
    public async Task WrongCommandLine_SaysWhatIsWrong(string expected, params string[] args)
    {
        (int code, string output, string error) = await RunAsync(args);

        Assert.Equal(2, code);
        Assert.StartsWith(expected, error);
        Assert.Contains("--help", error);
        Assert.Empty(output);
    }

    [Theory]
    [InlineData("topics ls", "'kraftsharp topics list'")]
    [InlineData("topics --list --bootstrap-server b:1", "'kraftsharp topics list'")]
    [InlineData("list topics", "'kraftsharp topics list'")]
    [InlineData("topic ls", "'kraftsharp topics list'")]
    [InlineData("topic consume orders", "kraftsharp: unknown command 'topic'; did you mean 'kraftsharp consume'?")]
    [InlineData("group seek billing", "'kraftsharp groups reset-offsets")]
    [InlineData("config", "did you mean configs?")]
    [InlineData("prod", "did you mean produce")]
    [InlineData("consume --topic orders", "'kraftsharp consume TOPIC'")]
    [InlineData("produce -t orders", "'kraftsharp produce TOPIC'")]
    [InlineData("groups reset-offsets --topic t --to-earliest", "'kraftsharp groups reset-offsets GROUP TOPIC'")]
    [InlineData("topics create orders --replicas 3", "--replication-factor")]
    [InlineData("topics create orders 3", "--partitions 3")]
    [InlineData("topics create 3 orders", "'3' would be a topic")]
    [InlineData("topics create orders partitions=3", "'partitions=3' would be a topic")]
    [InlineData("topics list --brokers=b:1", "--bootstrap-server")]
    [InlineData("consumer-groups --list", "'kraftsharp groups'")]
    [InlineData("backup restore", "'kraftsharp restore'")]
    [InlineData("health", "'kraftsharp cluster health'")]
    [InlineData("status", "'kraftsharp cluster health'")]
    [InlineData("lag", "'kraftsharp groups list'")]
    [InlineData("-b b:1 -t orders -C", "'kraftsharp consume TOPIC")]
    [InlineData("consume orders -c 3", "--max-messages")]
    [InlineData("schemas register orders-value", "'file' missing")]
    public async Task GuessedCommand_PointsToOurs(string line, string pointer)
    {
        (int code, _, string error) = await RunAsync(line.Split(' '));

        Assert.Equal(2, code);
        Assert.Contains(pointer, error);
    }

    [Fact]
    public async Task GroupOfCommands_WithoutOne_ShowsWhichThereAre()
    {
        (int code, string output, string error) = await RunAsync("topics");

        Assert.Equal(2, code);
        Assert.Contains("delete-records", output);
        Assert.Empty(error);
    }

    [Fact]
    public async Task Help_IsNoMistake()
    {
        (int code, string output, _) = await RunAsync("topics", "create", "--help");

        Assert.Equal(0, code);
        Assert.Contains("--partitions", output);
    }

    [Theory]
    [InlineData("help", "--help")]
    [InlineData("help topics", "topics --help")]
    [InlineData("help topics delete orders", "topics delete --help")]
    [InlineData("version", "--version")]
    public async Task HelpAndVersion_AsCommands_PrintWhatTheOptionsPrint(string command, string option) =>
        Assert.Equal(await RunAsync(option.Split(' ')), await RunAsync(command.Split(' ')));

    [Fact]
    public async Task Help_UnknownCommand_OffersTheRightOne() => Assert.Equal(
        (2, "", "kraftsharp help: unknown command 'topic'; did you mean 'topics'?\n"),
        await RunAsync("help", "topic"));

    [Fact]
    public void Commands_WithAnyKindOfDryRun_AcceptOneSpelling()
    {
        Command[] plans =
            [.. All(Tool.CreateRoot()).Where(one => Has(one, "--execute") || Has(one, "--validate-only"))];

        Assert.InRange(plans.Length, 8, int.MaxValue);
        Assert.All(plans, command => Assert.True(Has(command, "--dry-run"), command.Name));

        static IEnumerable<Command> All(Command command) => command.Subcommands.SelectMany(All).Append(command);

        static bool Has(Command command, string name) =>
            command.Options.Any(option => option.Name == name || option.Aliases.Contains(name));
    }

    [Theory]
    [InlineData("consume")]
    [InlineData("perf", "consume")]
    [InlineData("topics", "create")]
    public async Task Help_OptionWithoutDefault_ShowsNoPlaceholderNumber(params string[] command) =>
        Assert.DoesNotMatch(@"\d{15}|default: -1", (await RunAsync([.. command, "--help"])).Output);

    [Theory]
    [InlineData(null, null, "19092,29092,39092,9092")]
    [InlineData("2000", null, "12000,22000,32000")]
    [InlineData("2000", "10", "2010,2020,2030")]
    [InlineData("50000", "", "60000")]
    [InlineData("abc", null, "")]
    public void DefaultServers_PortsOfTheClusterScript_AreUsed(string? portBase, string? step, string ports) =>
        Assert.Equal(ports, ClusterOptions.DefaultServers(
            name => name switch { "KRAFTSHARP_PORT_BASE" => portBase, "KRAFTSHARP_PORT_STEP" => step, _ => null })
            .Replace("127.0.0.1:", "", StringComparison.Ordinal));

    private static async Task<(int Code, string Output, string Error)> RunAsync(params string[] args)
    {
        using StringWriter output = new();
        using StringWriter error = new();
        int code = await Usage.RunAsync(
            Tool.CreateRoot(), args, new ToolConfiguration { Output = output, Error = error });
        return (code, Portable.Lines(output), Portable.Lines(error));
    }
}
