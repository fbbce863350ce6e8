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
    public async Task RefillAsync(StackNodes copy) => await copy.ProduceAsync(
        Topic, Enumerable.Range(1, Last).Select(number => $"{number}").Except(await copy.ReadAsync(Topic))
            .Select(number => $"{number}\t{number}"));

    /// <summary>Lets the input flow for as long as the work lasts.</summary>
    public async Task FlowDuringAsync(string bootstrap, Func<Task> work)
    {
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = bootstrap,
            EnableIdempotence = true,
            ReconnectBackoffMaxMs = 1000,
        }).SetLogHandler((_, _) => { }).Build();
        List<Task> sent = [];
        Task working = work();
        do
        {
            string[] step = [.. Enumerable.Range(Last + 1, PerStep).Select(number => $"{number}")];
            Last += PerStep;
            sent.AddRange(step.Select(number => producer.ProduceAsync(Topic, new() { Key = number, Value = number })));
            await Task.WhenAll([.. applications.Select(one => one.FeedAsync(step)), Task.Delay(500)]);
        }
        while (!working.IsCompleted);

        await working;
        await Task.WhenAll(sent);
    }
}
