using System.Text;
using Confluent.Kafka;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.Playwright;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>Headless Chromium, and a producer and a consumer that keep the cluster busy.</summary>
public sealed class ConsoleFixture(ThreeNodes cluster) : IAsyncLifetime
{
    private const int TimeoutMs = 60_000;

    private IPlaywright? _playwright;
    private IBrowser? _browser;
    private IProducer<byte[], byte[]>? _producer;
    private Task _load = Task.CompletedTask;
    private volatile bool _isStopping;

    /// <summary>The name of the busy topic and of its group.</summary>
    public string Busy { get; } = $"busy-{Guid.NewGuid():N}"[..13];

    /// <summary>The timestamp of the first record of a new topic.</summary>
    public DateTime Start { get; } = DateTime.UtcNow.Date.AddDays(-1);

    public async ValueTask InitializeAsync()
    {
        if (Installed.Chromium is not null)
        {
            return;
        }

        await cluster.CreateTopicAsync(Busy);
        _producer = new ProducerBuilder<byte[], byte[]>(
            new ProducerConfig { BootstrapServers = cluster.Bootstrap, EnableIdempotence = true }).Build();
        _load = Task.Run(RunLoadAsync);
        _playwright = await Playwright.CreateAsync();
        _browser = await LaunchAsync(_playwright);
    }

    internal static async Task<IBrowser> LaunchAsync(IPlaywright playwright)
    {
        Assertions.SetDefaultExpectTimeout(TimeoutMs);
        return await playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = (await Shell.RunAsync("sh", ["-c", "command -v chromium"])).Trim(),
            Args = ["--disable-gpu"],
        });
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _load;
        await (_browser?.DisposeAsync() ?? default);
        _producer?.Dispose();
        _playwright?.Dispose();
    }

    internal Task<ConsolePage> OpenAsync(string address, string? host = null) =>
        OpenAsync(_browser!, host ?? cluster.AdminAddressOf(1), address);

    internal static Task<ConsolePage> OpenAsync(IBrowser browser, string host, string address) =>
        OpenAsync(browser, new Uri($"http://{host}"), address, trustsAnyone: false);

    internal static async Task<ConsolePage> OpenAsync(IBrowser browser, Uri origin, string address, bool trustsAnyone)
    {
        IPage tab = await browser.NewPageAsync(new()
        {
            Permissions = ["clipboard-read", "clipboard-write"],
            TimezoneId = "Asia/Kolkata",
            IgnoreHTTPSErrors = trustsAnyone,
        });
        tab.SetDefaultTimeout(TimeoutMs);
        ConsolePage page = new(tab, origin.GetLeftPart(UriPartial.Authority));
        await page.GoAsync(address);
        return page;
    }

    /// <summary>Creates a topic. Its records take turns over six partitions, one second apart.</summary>
    public async Task CreateAsync(string topic, params IEnumerable<Message<byte[], byte[]>> records)
    {
        await cluster.CreateTopicAsync(topic);
        await Task.WhenAll(records.Select((record, i) =>
        {
            record.Timestamp = new Timestamp(Start.AddSeconds(i));
            return _producer!.ProduceAsync(new TopicPartition(topic, i % 6), record);
        }));
    }

    public async Task CommitStartAsync(string group, string topic)
    {
        using HttpClient http = new();
        using HttpResponseMessage response = await http.PostAsJsonAsync(
            $"http://{cluster.AdminAddressOf(1)}/v1/groups/{Uri.EscapeDataString(group)}/offsets:reset",
            new { to = "earliest", topics = new[] { topic } });
        response.EnsureSuccessStatusCode();
    }

    public static IEnumerable<Message<byte[], byte[]>> Orders(int count) =>
        Enumerable.Range(0, count).Select(i => Record($"k{i}", $$"""{"id":{{i}},"name":"n{{i}}."}""", $"trace={i}"));

    public static Message<byte[], byte[]> Record(string key, string value, params string[] headers)
    {
        Headers parsed = [];
        foreach (string[] pair in headers.Select(header => header.Split('=', 2)))
        {
            parsed.Add(pair[0], Encoding.UTF8.GetBytes(pair[1]));
        }

        return new() { Key = Encoding.UTF8.GetBytes(key), Value = Encoding.UTF8.GetBytes(value), Headers = parsed };
    }

    private async Task RunLoadAsync()
    {
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            GroupId = Busy,
            ClientId = "busy-reader",
            GroupProtocol = GroupProtocol.Consumer,
            AutoCommitIntervalMs = 500,
        }).Build();
        consumer.Subscribe(Busy);
        for (int round = 0; !_isStopping; round++)
        {
            for (int i = 0; i < 40; i++)
            {
                _producer!.Produce(Busy, Record($"k{i}", $"{round}"));
            }

            await Task.Delay(200);
            while (consumer.Consume(0) is not null)
            {
                // Drains the fetched records, so that their offsets are committed.
            }
        }

        consumer.Close();
    }
}
