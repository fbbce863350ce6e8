using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using KRaftSharp.Cli.Output;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The commits of a <c>consume</c> that a signal can end at any moment.</summary>
[Trait("Category", "Slow")]
public sealed class InterruptedReadingTests : IAsyncLifetime
{
    private const int HangUp = 1;

    private readonly ConcurrentQueue<long> _commits = new();
    private readonly string _config = Path.GetTempFileName();
    private KafkaTestCluster _cluster = null!;

    /// <summary>The arguments for a new group.</summary>
    private string[] Consume =>
        ["consume", "orders", "-g", $"{Guid.NewGuid()}", "--from-beginning", "--command-config", _config];

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(_config, "auto.commit.interval.ms=1");
        _cluster = await KafkaTestCluster.StartAsync();
        await _cluster.CreateTopicAsync("orders", partitions: 1);
        await _cluster.ProduceAsync("orders", "alice", "tea");
        _cluster.Requests.Sweep = async (request, next) =>
        {
            if (request.Message is OffsetCommitRequest commit)
            {
                _commits.Enqueue(commit.Topics[0].Partitions[0].CommittedOffset);
            }

            return await next();
        };
    }

    public async ValueTask DisposeAsync()
    {
        File.Delete(_config);
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData("exec \"$@\"")]
    [InlineData("mkfifo \"$0\" && exec 1<>\"$0\" && rm \"$0\" && exec \"$@\"")]
    public async Task Consume_HangUpWhileThePipeHoldsARecord_ReturnsToIt(string script)
    {
        Require.Linux("the count of the bytes in a pipe");

        // The tool has five seconds to end in order, which a busy machine can miss.
        await Wait.UntilAsync(async () => await LastCommitAfterHangUpAsync(script) == 0);
    }

    [Theory]
    [InlineData("-e")]
    [InlineData("-n1")]
    public async Task Consume_ReaderOfASocketEndsWithoutReading_ReturnsToTheRecord(string end)
    {
        Require.Linux("the count of the bytes in a socket");
        UnixDomainSocketEndPoint path = new($"\0{Guid.NewGuid()}");
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using Socket writer = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(path);
        listener.Listen();
        writer.Connect(path);
        using Socket reader = listener.Accept();
        string[] arguments = [typeof(Cli.Tool).Assembly.Location, .. Consume, end, "-b", _cluster.BootstrapServers];
        using SafeFileHandle output = new(writer.Handle, ownsHandle: false);
        using Process tool = Process.Start(
            new ProcessStartInfo("dotnet", arguments) { StandardOutputHandle = output, RedirectStandardError = true })!;

        await Wait.UntilAsync(() => reader.Available > 0);
        reader.Close();

        Assert.Contains("has ended early", await tool.StandardError.ReadToEndAsync());
        Assert.Equal(0, _commits.LastOrDefault());
    }

    [Fact]
    public async Task Consume_ReaderEndsDuringAWrite_NeverCommitsItsRecords()
    {
        using SlowOutput output = new();
        ToolConfiguration configuration = new()
        {
            OutputStream = output,
            Error = TextWriter.Null,
            IsOutputClosed = () => output.Length > 0,
        };

        await Cli.Tool.CreateRoot().Parse([.. Consume, "-b", _cluster.BootstrapServers]).InvokeAsync(configuration);

        Assert.NotEqual(0, output.Length);
        Assert.DoesNotContain(1, _commits);
    }

    [Theory]
    [InlineData("--from-beginning", 0)]
    [InlineData("--until-end", 130)]
    [InlineData("--max-messages=5", 130)]
    public async Task Consume_IsInterrupted_SucceedsOnlyIfItHasNoEnd(string option, int code)
    {
        ToolConfiguration configuration = new() { OutputStream = Stream.Null, Error = TextWriter.Null };
        string[] arguments = ["consume", "orders", option, "-b", _cluster.BootstrapServers];
        CancellationToken interrupted = new(canceled: true);

        Assert.Equal(code, await Cli.Tool.CreateRoot().Parse(arguments).InvokeAsync(configuration, interrupted));
    }

    /// <param name="script">Starts the tool. Its <c>$0</c> is a free path.</param>
    private async Task<long> LastCommitAfterHangUpAsync(string script)
    {
        _commits.Clear();

        // Tests that run under nohup would pass on its setting to ignore the signal.
        string[] program =
        [
            "--default-signal=HUP", "sh", "-c", script, $"{_config}.pipe", "dotnet", typeof(Cli.Tool).Assembly.Location,
        ];
        using Process tool = Process.Start(
            new ProcessStartInfo("env", [.. program, .. Consume, "-b", _cluster.BootstrapServers])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        try
        {
            await Wait.UntilAsync(() => _commits.Contains(1));
            Assert.Null(StopRequest.Signal(tool.Id, HangUp));
            await tool.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        }
        finally
        {
            tool.Kill();
        }

        return _commits.Last();
    }

    /// <summary>Takes longer for a write than the interval of the commits.</summary>
    private sealed class SlowOutput : MemoryStream
    {
        public override void Flush() => Thread.Sleep(10);
    }
}
