using System.Diagnostics;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Idle;

/// <summary>Measures one node with many transactional ids that were used once, as Flink leaves them.</summary>
/// <param name="idlePercent">Returns the percent of a core that the node uses without clients.</param>
internal sealed class EndedIds(Side side, Func<Task<double>> idlePercent)
{
    private const int Few = 100;
    private const int InFlight = 500;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    public async Task<Figures> MeasureAsync(int count)
    {
        Figures figures = new("ids", $"{side.Name}, one node", "ended ids", "idle, % of a core");
        await side.UpAsync(1);
        await CreateAsync(Few);
        await AddAsync("new");
        await CreateAsync(count);
        await AddAsync("filled");

        await side.RestartAsync(
            1, "transactional.id.expiration.ms=1", "transaction.remove.expired.transaction.cleanup.interval.ms=1000");
        long begun = Stopwatch.GetTimestamp();
        while (await CountAsync() is > 0 and var left)
        {
            await PauseAsync(begun, $"{left} ids have not expired");
        }

        await AddAsync("expired");
        await side.DownAsync();
        return figures;

        async Task AddAsync(string row) =>
            figures.Add(row, [Figure.Of(await CountAsync()), Figure.Of(await idlePercent())]);
    }

    private static Task PauseAsync(long begun, string failure) => Stopwatch.GetElapsedTime(begun) < Patience
        ? Task.Delay(TimeSpan.FromSeconds(2))
        : throw new IOException(failure);

    private async Task<int> CountAsync()
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new ProducerOptions { BootstrapServers = side.Servers });
        return (await admin.Transactions.ListAsync()).Count;
    }

    private async Task CreateAsync(int count)
    {
        using LoadConnection node = new(BrokerAddress.Parse(side.Servers));
        node.Call<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "any", KeyType = 1 });
        foreach (int[] numbers in Enumerable.Range(0, count).Chunk(InFlight))
        {
            long begun = Stopwatch.GetTimestamp();
            while (Initialize(node, numbers) is var error && error != ErrorCode.None)
            {
                await PauseAsync(begun, $"InitProducerId fails with {error}");
            }
        }
    }

    private static ErrorCode Initialize(LoadConnection node, int[] numbers)
    {
        node.Send([.. numbers.SelectMany(number => LoadConnection.Encode(new InitProducerIdRequest
        {
            TransactionalId = $"kafka-sink-{number % 20}-{number / 20}",
            TransactionTimeoutMs = 60_000,
        }))]);
        return Array.ConvertAll(numbers, _ => node.Receive<InitProducerIdResponse>(ApiKey.InitProducerId).ErrorCode)
            .FirstOrDefault(error => error != ErrorCode.None);
    }
}
