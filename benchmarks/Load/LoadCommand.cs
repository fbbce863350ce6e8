using System.ComponentModel;
using System.Text.Json.Nodes;
using KRaftSharp.Client;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>The load generator: runs one load against any Kafka cluster and prints a line of JSON.</summary>
internal static class LoadCommand
{
    public static async Task<int> RunAsync(string[] args)
    {
        try
        {
            Console.WriteLine((await MeasureAsync(args)).ToJsonString());
            return 0;
        }
        catch (Exception error) when (error is ArgumentException or IOException or KafkaException
            or InvalidDataException or Win32Exception)
        {
            await Console.Error.WriteLineAsync($"load: {error.Message}");
            return error is ArgumentException ? 2 : 1;
        }
    }

    public static Task<JsonObject> MeasureAsync(string[] args) => args switch
    {
        ["produce", .. var rest] => new ThroughputLoad(LoadOptions.Parse(rest)).ProduceAsync(),
        ["fetch", .. var rest] when rest.Contains("--topic") =>
            new ThroughputLoad(LoadOptions.Parse(rest)).FetchAsync(),
        ["latency", .. var rest] => new OpenLoopLoad(LoadOptions.Parse(rest)).RunAsync(),
        ["producer", .. var rest] => new ProducerLoad(LoadOptions.Parse(rest)).RunAsync(),
        ["failover", .. var rest] => new OutageLoad(LoadOptions.Parse(rest)).FailoverAsync(),
        ["silence", .. var rest] => new OutageLoad(LoadOptions.Parse(rest)).SilenceAsync(),
        ["restart", .. var rest] => new OutageLoad(LoadOptions.Parse(rest)).RestartAsync(),
        _ => throw new ArgumentException(
            "the loads are produce, fetch --topic NAME, latency, producer, failover, silence and restart"),
    };
}
