using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Interop.Queues;

/// <summary>A service with an ordinary worker. A record's value is its number and the time until which it fails. The
/// service prints the number and the timestamp of each success.</summary>
internal sealed class WorkerInstance : IKafkaHandler<string, string>
{
    public const string Name = "events";

    public static Task RunAsync(string bootstrap)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = bootstrap;
        builder.Configuration[$"Kafka:Workers:{Name}:Consumer:SessionTimeout"] = "00:00:15";
        builder.Configuration[$"Kafka:Workers:{Name}:RetryDelays:0"] = "00:00:05";
        builder.Configuration[$"Kafka:Workers:{Name}:RetryDelays:1"] = "00:00:10";
        builder.Configuration[$"Kafka:Workers:{Name}:RetryDelays:2"] = "00:00:15";
        builder.Services.AddKafka("kafka").AddKafkaWorker<WorkerInstance>(groupId: Name, topic: Name);
        return builder.Build().RunAsync();
    }

    public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping)
    {
        string[] parts = record.Value.Split(' ');
        if (Environment.TickCount64 < long.Parse(parts[1], CultureInfo.InvariantCulture))
        {
            throw new InvalidOperationException("the account is locked");
        }

        Console.WriteLine($"{parts[0]}\t{Stopwatch.GetTimestamp()}\t");
        return ValueTask.CompletedTask;
    }
}
