using System.Diagnostics;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Benchmarks.Mirror;

/// <summary>A source of one node, and our cluster, which has at most one mirror.</summary>
internal sealed class MirrorPair(Side source, Side ours, string mirrors) : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public Side Source => source;

    public Side Ours => ours;

    public static async Task<MirrorPair> StartAsync(string script, string data, int port, int nodes)
    {
        const int FirstAdminPort = 12;
        Directory.CreateDirectory(data);
        MirrorPair pair = new(
            new Side("source", script, Path.Combine(data, "other"), port + 200),
            new Side("ours", script, Path.Combine(data, "ours"), port),
            $"http://127.0.0.1:{port + FirstAdminPort}/v1/mirrors");
        await Task.WhenAll(pair.Source.UpAsync(1), pair.Ours.UpAsync(nodes));
        return pair;
    }

    public static async Task CreateAsync(Side side, string[] topics, int partitions)
    {
        await using KafkaAdmin admin = AdminOf(side);
        foreach (string[] some in topics.Chunk(100))
        {
            (await admin.Topics.CreateAsync(some.Select(name => new NewTopic(name) { Partitions = partitions })))
                .ThrowIfAnyFailed();
        }
    }

    public Task MirrorAsync(string topics) =>
        CheckAsync(_http.PostAsJsonAsync(mirrors, new { name = "m", source = source.Servers, topics }));

    public async Task EndMirrorAsync()
    {
        await CheckAsync(_http.PostAsync(new Uri($"{mirrors}/m:failover"), null));
        await CheckAsync(_http.DeleteAsync(new Uri($"{mirrors}/m")));
    }

    /// <summary>Returns the sums over our nodes.</summary>
    public (double CpuSeconds, long Bytes) Usage() => Load.LoadMeter.UsageOf(ours.Pids);

    /// <summary>Returns the time and our CPU time until consumers here can read all records.</summary>
    public async Task<(double Seconds, double CpuSeconds)> MeasureAsync(
        Func<Task> copy, string[] topics, int partitions, long records)
    {
        await using KafkaAdmin admin = AdminOf(ours);
        TopicPartition[] all =
            [.. from topic in topics from i in Enumerable.Range(0, partitions) select new TopicPartition(topic, i)];
        (double cpu, Stopwatch time) = (Usage().CpuSeconds, Stopwatch.StartNew());
        await copy();
        while ((await admin.Logs.ListOffsetsAsync(all, OffsetSpec.Latest)).Values
            .Sum(end => end.IsOk ? end.Value.Offset : 0) < records)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10 + (all.Length / 20)));
        }

        return (time.Elapsed.TotalSeconds, Usage().CpuSeconds - cpu);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await Task.WhenAll(source.DownAsync(), ours.DownAsync());
    }

    private static KafkaAdmin AdminOf(Side side) => KafkaAdmin.Create(new() { BootstrapServers = side.Servers });

    private static async Task CheckAsync(Task<HttpResponseMessage> call)
    {
        using HttpResponseMessage response = await call;
        if (!response.IsSuccessStatusCode)
        {
            throw new IOException(await response.Content.ReadAsStringAsync());
        }
    }
}
