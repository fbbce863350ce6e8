using Confluent.Kafka;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>The input of all applications.</summary>
internal sealed class Numbers(List<Application> applications)
{
    public const string Topic = "numbers";

    // A multiple of the keys in StreamsCount.java.
    private const int PerStep = 30;

    public int Last { get; private set; }

    /// <summary>Sends the numbers again that came too late for a copy.</summary>
    public async Task RefillAsync(StackNodes copy)
    {
        IEnumerable<string> all = Enumerable.Range(1, Last).Select(number => $"{number}");
        IEnumerable<string> missing = all.Except(await copy.ReadAsync(Topic));
        using IProducer<string, string> producer = NewProducer(copy.Bootstrap);
        await Task.WhenAll(missing.Select(number => SendAsync(producer, number)));
    }

    /// <summary>Lets the input flow for as long as the work lasts.</summary>
    public async Task FlowDuringAsync(string bootstrap, Func<Task> work)
    {
        using IProducer<string, string> producer = NewProducer(bootstrap);
        List<Task> sent = [];
        Task working = work();
        do
        {
            string[] step = [.. Enumerable.Range(Last + 1, PerStep).Select(number => $"{number}")];
            Last += PerStep;
            sent.AddRange(step.Select(number => SendAsync(producer, number)));
            await Task.WhenAll([.. applications.Select(one => one.FeedAsync(step)), Task.Delay(500)]);
        }
        while (!working.IsCompleted);

        await working;
        await Task.WhenAll(sent);
    }

    private static IProducer<string, string> NewProducer(string bootstrap) =>
        new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = bootstrap,
            EnableIdempotence = true,
            ReconnectBackoffMaxMs = 1000,
        }).SetLogHandler((_, _) => { }).Build();

    private static Task<DeliveryResult<string, string>> SendAsync(IProducer<string, string> producer, string number) =>
        producer.ProduceAsync(Topic, new() { Key = number, Value = number });
}
