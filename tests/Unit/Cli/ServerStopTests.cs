using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Cli.Output;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Cli;

/// <summary><c>kafka-server-stop</c> on a folder that imitates /proc. No real signal is sent.</summary>
public sealed class ServerStopTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("kraftsharp-proc-").FullName;
    private readonly SortedSet<string> _signals = new(StringComparer.Ordinal);
    private readonly StringWriter _said = new();

    public ServerStopTests()
    {
        Add(90, "java\0kafka.Kafka\0server.properties", "data-plane-kafk");
        Add(91, "less\0kraftsharp\0server", "less");
        Add(92, "editor", "ksB#1");
        Add(93, "kraftsharp\0server", "ksB#1", isInContainer: true);
        Directory.CreateDirectory($"{_root}/94");
    }

    public void Dispose()
    {
        Directory.Delete(_root, recursive: true);
        _said.Dispose();
    }

    [Theory]
    [InlineData("", null, 0, "11:15 12:15 13:15")]
    [InlineData("--node-id=1", null, 0, "11:15")]
    [InlineData("--node-id 2147483647", "SIGKILL", 0, "13:9")]
    [InlineData("--process-role=broker", "int", 0, "11:2")]
    [InlineData("--process-role=controller", "", 0, "12:15")]
    [InlineData("--process-role=controller,broker", "10", 0, "13:10")]
    [InlineData("--process-role=broker --node-id=12", null, 0, "12:15")]
    [InlineData("--node-id=7", null, 0, "")]
    [InlineData("--node-id=", null, 1, "")]
    [InlineData("--nodeid=1", null, 1, "")]
    [InlineData("--process-role=", null, 1, "")]
    [InlineData("server.properties", null, 1, "")]
    [InlineData("--node-id=1", "-1", 1, "")]
    public async Task Stop_Filter_SignalsOnlyOurMatchingServers(string line, string? signal, int code, string expected)
    {
        Add(11, "kraftsharp\0server", new NodeMark(1, true, false).ThreadName);
        Add(12, "kafka-server-start.sh\0c.properties", new NodeMark(12, false, true).ThreadName);
        Add(13, "kafka-run-class\0kafka.Kafka\0c.properties", new NodeMark(int.MaxValue, true, true).ThreadName);

        Assert.Equal(code, await RunAsync(line, signal));
        Assert.Equal(expected, string.Join(' ', _signals));
    }

    [Fact]
    public async Task Stop_OnlyOtherPrograms_SaysSoAsKafkaDoes()
    {
        Assert.Equal(1, await RunAsync("", null));
        Assert.Equal("No kafka server to stop", _said.ToString().Trim());
        Assert.Empty(_signals);
    }

    [Fact]
    public async Task Stop_SignalIsNotPermitted_Fails()
    {
        Add(11, "kraftsharp\0server", "ksB#1");

        Assert.Equal(1, await RunAsync("", null, error: "Operation not permitted"));
        Assert.Contains("node 1 (process 11): Operation not permitted", _said.ToString(), StringComparison.Ordinal);
    }

    private Task<int> RunAsync(string line, string? signal, string? error = null)
    {
        ServerProcesses processes = new(_root, (pid, number) =>
        {
            _signals.Add($"{pid}:{number}");
            return error;
        });
        return new ServerStopTool(processes, signal).ExecuteAsync(
            "kafka-server-stop", line.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            new ToolConfiguration { Output = _said, Error = _said }, CancellationToken.None);
    }

    private void Add(int pid, string commandLine, string thread, bool isInContainer = false)
    {
        const int MaxThreadName = 15;
        Directory.CreateDirectory($"{_root}/{pid}/task/1");
        Directory.CreateDirectory($"{_root}/{pid}/task/2");
        File.WriteAllText($"{_root}/{pid}/cmdline", commandLine);
        File.WriteAllText($"{_root}/{pid}/status", $"Name:\tx\nNSpid:\t{pid}{(isInContainer ? "\t1" : "")}\n");
        File.WriteAllText($"{_root}/{pid}/task/2/comm", $"{string.Concat(thread.Take(MaxThreadName))}\n");
    }
}
