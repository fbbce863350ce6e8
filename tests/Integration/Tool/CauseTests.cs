using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>A command names the address or the cluster behind its error.</summary>
[Trait("Category", "Slow")]
public sealed class CauseTests
{
    [Fact]
    public async Task WrongAddresses_OfTheNodeOrTheUser_AreNamed()
    {
        int closed = TestServer.FreePort();
        await using TestServer node =
            await TestServer.StartAsync(("advertised.listeners", $"PLAINTEXT://127.0.0.1:{closed}"));
        string bootstrap = $"127.0.0.1:{node.ClientPort}";
        await ToolCluster.RunLineAsync("topics create orders", bootstrap);

        ToolRun described = await ToolCluster.RunLineAsync("cluster describe --timeout-ms 1500", bootstrap);
        ToolRun health = await ToolCluster.RunLineAsync("cluster health", bootstrap);
        ToolRun controller = await ToolCluster.RunLineAsync("topics list", $"127.0.0.1:{node.ControllerPort}");

        Assert.Equal("unreachable", described.Rows[1][3]);
        Assert.Contains($"{bootstrap} responds, but broker 1 advertises 127.0.0.1:{closed}", described.Error);
        Assert.Contains("hint: set advertised.listeners of broker 1", described.Error);
        Assert.Equal((0, true), (health.Code, health.Error.Contains($"advertises 127.0.0.1:{closed}")));
        Assert.Contains("is the listener of a controller", controller.Error);
        Assert.DoesNotContain("newer brokers", controller.Error);
    }

    [Fact]
    public async Task Consume_OnlyAnotherClusterResponds_FailsWithoutReadingIt()
    {
        await using KafkaTestCluster first = await KafkaTestCluster.StartAsync();
        await using KafkaTestCluster second = await KafkaTestCluster.StartAsync();
        foreach (KafkaTestCluster cluster in (KafkaTestCluster[])[first, second])
        {
            await cluster.CreateTopicAsync("events");
            await cluster.ProduceAsync("events", null, cluster.ClusterId);
        }

        await using WatchedOutput output = new();
        Task<ToolRun> reading = ToolCluster.RunAsync(
            ["consume", "events", "--from-beginning"], $"{first.BootstrapServers},{second.BootstrapServers}", [], null,
            watched: output);
        await Task.WhenAny(output.Printed.Task, reading);
        await first.Nodes[0].KillAsync();

        ToolRun run = await reading;
        Assert.Equal((1, $"{first.ClusterId}\n"), (run.Code, run.Output));
        Assert.Contains($"began with cluster {first.ClusterId}, but now only cluster {second.ClusterId}", run.Error);
    }

    private sealed class WatchedOutput : MemoryStream
    {
        public TaskCompletionSource Printed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // A derived MemoryStream sends its writes of spans here too.
        public override void Write(byte[] buffer, int offset, int count)
        {
            base.Write(buffer, offset, count);
            if (count > 0)
            {
                Printed.TrySetResult();
            }
        }
    }
}
