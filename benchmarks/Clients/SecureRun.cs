using System.Diagnostics;
using System.Globalization;
using Confluent.Kafka;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Benchmarks.Clients;

/// <summary>The clients of <c>bench.sh secure</c> and <c>soak.sh secure</c>.</summary>
internal static class SecureRun
{
    private const int ParallelLogins = 8;

    public static async Task<int> RunAsync(string[] args)
    {
        Dictionary<string, string> config = new(PropertyFile.Parse(await File.ReadAllTextAsync(args[1])));
        return args switch
        {
            ["logins", _, var seconds] => await LogInAsync(config, int.Parse(seconds, CultureInfo.InvariantCulture)),
            ["lines", _, var topic] => Produce(config, topic),
            ["lines", _, var topic, var count] => Read(config, topic, int.Parse(count, CultureInfo.InvariantCulture)),
            _ => throw new ArgumentException("secure logins FILE SECONDS | secure lines FILE TOPIC [COUNT]"),
        };
    }

    /// <summary>Opens and closes connections. Prints their number and the seconds.</summary>
    private static async Task<int> LogInAsync(Dictionary<string, string> config, int seconds)
    {
        AppContext.SetSwitch("System.Net.Security.DisableTlsResume", true);
        var options = KRaftSharp.Client.Admin.AdminOptions.FromProperties(config);
        var address = options.ParseBootstrap()[0];
        await ConnectAsync();
        Stopwatch watch = Stopwatch.StartNew();
        int count = 0;
        await Task.WhenAll(Enumerable.Range(0, ParallelLogins).Select(async _ =>
        {
            while (watch.Elapsed.TotalSeconds < seconds)
            {
                await ConnectAsync();
                Interlocked.Increment(ref count);
            }
        }));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{count} {watch.Elapsed.TotalSeconds}"));
        return 0;

        async Task ConnectAsync() => (await ChannelConnection.OpenAsync(
            SocketLink.NewDialer(address, options), address, options, new SetupProgress(TimeProvider.System),
            CancellationToken.None)).Link.Dispose();
    }

    private static int Produce(Dictionary<string, string> config, string topic)
    {
        using IProducer<Null, string> producer =
            new ProducerBuilder<Null, string>(new ProducerConfig(config) { EnableIdempotence = true }).Build();
        while (Console.ReadLine() is { } line)
        {
            producer.Produce(topic, new Message<Null, string> { Value = line });
        }

        return Math.Sign(producer.Flush(TimeSpan.FromMinutes(2)));
    }

    private static int Read(Dictionary<string, string> config, string topic, int count)
    {
        bool isRejected = false;
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig(config) { GroupId = topic, AutoOffsetReset = AutoOffsetReset.Earliest })
            .SetErrorHandler((_, error) => isRejected |= error.Code == ErrorCode.Local_Authentication).Build();
        using StreamWriter output = new(Console.OpenStandardOutput());
        consumer.Subscribe(topic);
        while (count > 0 && !isRejected)
        {
            if (consumer.Consume(200) is { } record)
            {
                output.WriteLine(record.Message.Value);
                count--;
            }
        }

        return isRejected ? 1 : 0;
    }
}
