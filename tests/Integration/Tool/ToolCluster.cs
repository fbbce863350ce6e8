using System.Text;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Two brokers and the tool, all in this process.</summary>
public sealed class ToolCluster : IAsyncLifetime
{
    private TestServer? _first;
    private TestServer? _second;

    public string Bootstrap => $"127.0.0.1:{_first!.ClientPort}";

    public async ValueTask InitializeAsync()
    {
        (string, string)[] options =
        [
            ("offsets.topic.num.partitions", "2"), ("offsets.topic.replication.factor", "1"),
            ("transaction.state.log.num.partitions", "2"), ("transaction.state.log.replication.factor", "1"),
            ("transaction.state.log.min.isr", "1"), ("share.coordinator.state.topic.replication.factor", "1"),
            ("share.coordinator.state.topic.min.isr", "1"), ("group.initial.rebalance.delay.ms", "0"),
            ("share.coordinator.state.topic.num.partitions", "2"),
            ("group.share.heartbeat.interval.ms", "200"), ("group.share.min.heartbeat.interval.ms", "200"),
        ];
        _first = await TestServer.StartAsync(options);
        _second = await TestServer.StartBrokerAsync(2, _first, options);
    }

    public async ValueTask DisposeAsync()
    {
        await _second!.DisposeAsync();
        await _first!.DisposeAsync();
    }

    /// <summary>Runs a command as if its output were piped.</summary>
    public Task<ToolRun> RunAsync(params string[] arguments) => RunAsync(arguments, input: "");

    /// <summary>Runs a command with an input.</summary>
    public Task<ToolRun> RunAsync(string[] arguments, string input) => RunAsync(arguments, input, terminalWidth: null);

    /// <summary>Runs a command as if it printed on a terminal.</summary>
    public Task<ToolRun> OnTerminalAsync(int width, params string[] arguments) => RunAsync(arguments, "", width);

    /// <summary>Creates a topic with a replica on each broker.</summary>
    public async Task CreateTopicAsync(string name, int partitions = 2, params string[] lines)
    {
        Assert.Equal(0, (await RunAsync("topics", "create", name, "-p", $"{partitions}", "-r", "2")).Code);
        if (lines.Length > 0)
        {
            ToolRun sent = await RunAsync(
                ["produce", name, "-p", "0", "-k", ":", "-q"], string.Concat(lines.Select(line => line + "\n")));
            Assert.True(sent.Code == 0, sent.Error);
        }
    }

    internal static Task<ToolRun> RunAsync(
        string[] arguments, string bootstrap, string input, int? terminalWidth, Func<bool>? isOutputClosed = null) =>
        RunAsync(arguments, bootstrap, Encoding.UTF8.GetBytes(input), terminalWidth, isOutputClosed);

    /// <summary>Runs a command line without quotes. With a terminal, the input is what the user types.</summary>
    /// <param name="bootstrap">Empty to name no cluster.</param>
    internal static Task<ToolRun> RunLineAsync(
        string line, string bootstrap, string input = "", bool onTerminal = false,
        Dictionary<string, string>? variables = null) => RunAsync(
            line.Split(' '), bootstrap, Encoding.UTF8.GetBytes(input), onTerminal ? 200 : null, null, variables);

    internal static async Task<ToolRun> RunAsync(
        string[] arguments, string bootstrap, byte[] input, int? terminalWidth, Func<bool>? isOutputClosed = null,
        Dictionary<string, string>? variables = null, MemoryStream? watched = null)
    {
        using MemoryStream output = watched ?? new();
        await using StreamWriter writer = new(output, new UTF8Encoding(false)) { AutoFlush = true, NewLine = "\n" };
        await using StringWriter error = new() { NewLine = "\n" };
        ToolConfiguration configuration = new()
        {
            InputStream = new MemoryStream(input),
            OutputStream = output,
            IsOutputClosed = isOutputClosed ?? (() => false),
            Output = writer,
            Error = TextWriter.Synchronized(error),
            IsOutputTerminal = terminalWidth is not null,
            CanAsk = terminalWidth is not null,
            HasColors = terminalWidth is not null,
            Width = terminalWidth ?? 120,
        };
        string[] all = bootstrap.Length == 0
            || Array.Exists(arguments, argument => argument is "-b" or "completion" || argument.StartsWith('['))
            ? arguments
            : [.. arguments, "-b", bootstrap];
        int code = await Cli.Usage.RunAsync(
            Cli.Tool.CreateRoot(name => variables?.GetValueOrDefault(name)), all, configuration);
        return new ToolRun(code, Encoding.UTF8.GetString(output.ToArray()), error.ToString());
    }

    private Task<ToolRun> RunAsync(string[] arguments, string input, int? terminalWidth) =>
        RunAsync(arguments, Bootstrap, input, terminalWidth);
}
