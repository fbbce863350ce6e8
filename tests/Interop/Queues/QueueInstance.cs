using System.Globalization;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Interop.Queues;

/// <summary>A service with a queue worker. A job's value is its duration in milliseconds, or the negated time
/// until which it fails. The service prints the begin and the end of each call, with the time.</summary>
internal sealed class QueueInstance : IKafkaHandler<string, string>
{
    public const string Name = "jobs";

    public static Task RunAsync(string bootstrap)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = bootstrap;
        builder.Configuration[$"Kafka:Workers:{Name}:MaxConcurrency"] = "4";
        builder.Configuration[$"Kafka:Workers:{Name}:RetryDelays"] = "00:00:02";
        builder.Configuration[$"Kafka:Workers:{Name}:OutageGracePeriod"] = "00:00:03";
        builder.Services.AddKafka("kafka").AddKafkaQueueWorker<QueueInstance>(groupId: Name, topic: Name);
        return builder.Build().RunAsync();
    }

    public async ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping)
    {
        string call = $"{record.Raw.Partition} {record.Raw.Offset} {Environment.TickCount64}";
        Console.WriteLine($"{call}\tbegin\t");
        long value = long.Parse(record.Value, CultureInfo.InvariantCulture);
        if (Environment.TickCount64 < -value)
        {
            throw new TimeoutException("the server is down");
        }

        await Task.Delay((int)Math.Max(value, 0), stopping);
        Console.WriteLine($"{call}\tend\t{Environment.TickCount64}");
    }
}
