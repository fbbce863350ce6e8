// Sends three readings as MessagePack, and prints them in a worker until Ctrl-C:
//   dotnet run --project samples/Readings [SERVERS]
// The CLI shows them as JSON: kraftsharp consume readings --from-beginning --format msgpack
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.MessagePack;
using KRaftSharp.Client.Producer;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Readings;

HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
builder.Logging.AddConsole().SetMinimumLevel(LogLevel.Warning);
builder.Configuration["ConnectionStrings:kafka"] = args.ElementAtOrDefault(0) ?? "127.0.0.1:19092";
builder.Services.AddKafka("kafka");
builder.Services.AddMessagePackSerde<Reading>().AddTopicProducer<string, Reading>("readings");
builder.Services.AddKafkaWorker<Display>(groupId: "display", topic: "readings");
IHost host = builder.Build();

// The first send creates the topic, so the worker finds it when the host starts.
var readings = host.Services.GetRequiredService<ITopicProducer<string, Reading>>();
foreach (Reading reading in (Reading[])[new("roof", 21.5), new("cellar", 12), new("roof", 22)])
{
    await readings.SendAsync(reading.Sensor, reading);
}

await host.RunAsync();

internal sealed class Display : IKafkaHandler<string, Reading>
{
    public ValueTask HandleAsync(TypedRecord<string, Reading> record, CancellationToken stopping)
    {
        Console.WriteLine(record.Value);
        return ValueTask.CompletedTask;
    }
}
