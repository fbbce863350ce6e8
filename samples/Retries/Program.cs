// A consumer with retry topics and dead letters: dotnet run --project samples/Retries [SERVERS [TOPIC [KEY=VALUE...]]]
// The record {"id":7,"failures":1} fails once and then succeeds. With 3 or more failures it becomes a dead letter.
using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

string servers = args.ElementAtOrDefault(0) ?? "127.0.0.1:19092";
Dictionary<string, string> properties = args.Skip(2).Select(it => it.Split('=', 2))
    .ToDictionary(pair => pair[0], pair => pair[^1]);
properties["bootstrap.servers"] = servers;
properties.TryAdd("group.id", "shipping");

HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
builder.Services.AddKafkaProducer(_ => new() { BootstrapServers = servers });
builder.Services.AddKafkaWorker<Shipping>(new ResilientConsumerOptions
{
    Consumer = ConsumerOptions.FromProperties(properties),
    Topics = [args.ElementAtOrDefault(1) ?? "orders"],
    RetryDelays = [TimeSpan.FromMilliseconds(300), TimeSpan.FromSeconds(1)],
    MaxConcurrency = 8,
});
await builder.Build().RunAsync();

internal sealed record Order(int Id, int Failures);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Order))]
internal sealed partial class Shop : JsonSerializerContext;

internal sealed class Shipping(ResilientConsumerOptions options, KafkaProducer producer, ILogger<Shipping> logger)
    : ResilientConsumerService<string?, Order?>(
        options, producer, Deserializers.Utf8, Deserializers.Json(Shop.Default.Order), logger)
{
    protected override async ValueTask HandleAsync(TypedRecord<string?, Order?> record, CancellationToken stopping)
    {
        await Task.Delay(20, stopping); // stands for a call to the warehouse
        if (record.Call.Attempt <= record.Value?.Failures)
        {
            throw new InvalidOperationException("out of stock");
        }

        Console.WriteLine($"{record.Raw.TopicPartition}\t{record.Raw.Offset}\t{record.Value?.Id}");
    }

    // These orders do not depend on each other, so a failed one waits in a retry topic and not in its place.
    protected override ValueTask<RecordErrorAction> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
        exception is InvalidOperationException
            ? new(RecordErrorAction.RetryLater)
            : base.OnErrorAsync(record, exception, attempt, stopping);
}
