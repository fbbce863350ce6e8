using System.Globalization;
using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>Measures the bytes that nodes allocate during a load, through their admin endpoints.</summary>
internal sealed class AllocationMeter(string[] admins, long[] atStart)
{
    private const string Metric = "dotnet_gc_heap_total_allocated_bytes_total";

    public static async Task<AllocationMeter> StartAsync(string[] admins)
    {
        // A reading allocates too. Two in a row show how much.
        long[] first = await ReadAsync(admins);
        long[] second = await ReadAsync(admins);
        return new AllocationMeter(admins, [.. second.Zip(first, static (now, before) => now + (now - before))]);
    }

    /// <summary>Adds the figure of the node that has allocated the most.</summary>
    public async Task AddToAsync(JsonObject result, long records)
    {
        if (admins.Length > 0)
        {
            result["allocated_bytes_per_record"] = await BytesAsync() / records;
        }
    }

    /// <summary>Returns the bytes of the node that has allocated the most.</summary>
    public async Task<long> BytesAsync() =>
        (await ReadAsync(admins)).Zip(atStart, static (end, start) => end - start).Max();

    private static Task<long[]> ReadAsync(string[] admins) => Task.WhenAll(admins.Select(static async admin =>
    {
        using HttpClient http = new();
        string metrics = await http.GetStringAsync(new Uri($"http://{admin}/metrics"));
        string line = metrics.Split('\n').Single(static line => line.StartsWith(Metric, StringComparison.Ordinal));
        return (long)double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture);
    }));
}
