using System.Diagnostics;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Benchmarks.Clients;

/// <summary>The send loops, which are the same for every .NET producer.</summary>
internal abstract class ProduceClient<TResult>(Workload load) : IProduceClient
{
    private const int SampleInterval = 1000;

    private readonly string[] _keys = [.. Enumerable.Range(0, Workload.KeyCount).Select(i => $"key-{i}")];

    public Task RunAsync(LatencyHistogram latencies) => load.Produce switch
    {
        "post" => PostAllAsync(latencies),
        "await" => SendWindowAsync(),
        "burst" => SendBurstsAsync(load.Records, load.Window, latencies),
        _ => SendTransactionsAsync(latencies),
    };

    public abstract ValueTask DisposeAsync();

    protected abstract ValueTask PostAsync(string key);

    protected abstract ValueTask<TResult> SendAsync(string key);

    protected abstract ValueTask FlushAsync();

    protected abstract void BeginTransaction();

    protected abstract Task EndTransactionAsync(bool commit);

    private async Task PostAllAsync(LatencyHistogram latencies)
    {
        List<Task<TimeSpan>> samples = [];
        for (int i = 0; i < load.Records; i++)
        {
            if (load.IsText && i % SampleInterval == 0)
            {
                samples.Add(TimeAsync(KeyOf(i)));
            }
            else
            {
                await PostAsync(KeyOf(i));
            }
        }

        await FlushAsync();
        Array.ForEach(await Task.WhenAll(samples), latencies.Record);
    }

    private async Task<TimeSpan> TimeAsync(string key)
    {
        long from = Stopwatch.GetTimestamp();
        await SendAsync(key);
        return Stopwatch.GetElapsedTime(from);
    }

#pragma warning disable CA2012 // each task is awaited once, later
    private async Task SendWindowAsync()
    {
        Queue<ValueTask<TResult>> sent = new(load.Window);
        for (int i = 1; i <= load.Records; i++)
        {
            sent.Enqueue(SendAsync(KeyOf(i)));
            while (sent.Count >= (i < load.Records ? load.Window : 1))
            {
                await sent.Dequeue();
            }
        }
    }

    private async Task SendBurstsAsync(int records, int burst, LatencyHistogram latencies)
    {
        Queue<ValueTask<TResult>> sent = new(burst);
        for (int i = 0; i < records;)
        {
            long from = Stopwatch.GetTimestamp();
            while (sent.Count < burst)
            {
                sent.Enqueue(SendAsync(KeyOf(i++)));
            }

            while (sent.Count > 0)
            {
                await sent.Dequeue();
            }

            latencies.Record(Stopwatch.GetElapsedTime(from));
        }
    }
#pragma warning restore CA2012

    private async Task SendTransactionsAsync(LatencyHistogram latencies)
    {
        for (int i = 1; i <= load.Records / load.Window; i++)
        {
            BeginTransaction();
            await SendBurstsAsync(load.Window, 1, latencies);
            await EndTransactionAsync(commit: i % 4 != 0);
        }
    }

    private string KeyOf(int record) => _keys[record % Workload.KeyCount];
}
