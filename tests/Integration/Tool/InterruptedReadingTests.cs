using System.Collections.Concurrent;
using System.Diagnostics;
using KRaftSharp.Cli.Output;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The commits of a <c>consume</c> that a signal can end at any moment.</summary>
[Trait("Category", "Slow")]
public sealed class InterruptedReadingTests : IAsyncLifetime
{
    private const int HangUp = 1;

    private readonly ConcurrentQueue<long> _commits = new();
    private readonly string _config = Path.GetTempFileName();
    private KafkaTestCluster _cluster = null!;

    private string[] Consume => ["consume", "orders", "-g", "billing", "--from-beginning", "--command-config", _config];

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

    [Fact]
    public async Task Consume_HangUpWhileThePipeHoldsARecord_ReturnsToIt()
    {
        Require.Linux("the count of the bytes in a pipe");

        // Tests that run under nohup would pass on its setting to ignore the signal.
        string[] program = ["--default-signal=HUP", "dotnet", typeof(Cli.Tool).Assembly.Location];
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

        Assert.Equal(0, _commits.Last());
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

    /// <summary>Takes longer for a write than the interval of the commits.</summary>
    private sealed class SlowOutput : MemoryStream
    {
        public override void Flush() => Thread.Sleep(10);
    }
}
