using System.Diagnostics;
using System.Text.Json;

namespace KRaftSharp.Benchmarks.Registry;

/// <summary>Measures a schema registry over HTTP, and prints rows of a Markdown table.</summary>
internal static class RegistryBench
{
    private const int Connections = 16;

    /// <param name="args">load URL SCHEMAS SECONDS, or failover URL PID.</param>
    public static async Task RunAsync(string[] args)
    {
        using HttpClient http = new() { BaseAddress = new Uri(args[1]) };
        int[] numbers = Array.ConvertAll(args[2..], int.Parse);
        if (args[0] == "failover")
        {
            await RegisterAsync(http, "before");
            using Process writer = Process.GetProcessById(numbers[0]);
            long start = Stopwatch.GetTimestamp();
            writer.Kill();
            await RegisterAsync(http, "after");
            Console.WriteLine($"| from killing the writer to the next registration | {MsSince(start):N0} ms |");
            return;
        }

        (int schemas, int next) = (numbers[0], 1);
        await RegisterAsync(http, "first");
        await MeasureAsync(
            "registrations, one connection", 1, _ => next < schemas, () => RegisterAsync(http, $"n{next++}"));
        await MeasureAsync(null, Connections, IsRunning, LookUpAsync);
        await MeasureAsync("lookups by id, one connection", 1, IsRunning, LookUpAsync);
        await MeasureAsync($"lookups by id, {Connections} connections", Connections, IsRunning, LookUpAsync);

        bool IsRunning(double elapsedMs) => elapsedMs < numbers[1] * 1000;

        Task LookUpAsync() => http.GetByteArrayAsync($"schemas/ids/{Random.Shared.Next(schemas) + 1}");
    }

    private static double MsSince(long start) => Stopwatch.GetElapsedTime(start).TotalMilliseconds;

    private static async Task RegisterAsync(HttpClient http, string name)
    {
        var fields = Enumerable.Range(0, 20).Select(i => new { name = $"field{i}", type = "string", @default = "" });
        using HttpResponseMessage response = await http.PostAsJsonAsync(
            $"subjects/{name}/versions",
            new { schema = JsonSerializer.Serialize(new { type = "record", name, fields }) });
        response.EnsureSuccessStatusCode();
    }

    /// <param name="label">Null for a warm-up.</param>
    private static async Task MeasureAsync(
        string? label, int connections, Func<double, bool> continues, Func<Task> call)
    {
        long start = Stopwatch.GetTimestamp();
        List<double>[] parts = await Task.WhenAll(Enumerable.Range(0, connections).Select(async _ =>
        {
            List<double> durations = [];
            while (continues(MsSince(start)))
            {
                long sent = Stopwatch.GetTimestamp();
                await call();
                durations.Add(MsSince(sent));
            }

            return durations;
        }));
        double seconds = MsSince(start) / 1000;
        double[] ms = [.. parts.SelectMany(part => part).Order()];
        if (label is not null)
        {
            Console.WriteLine(
                $"| {label} | {ms.Length / seconds:N0} a second; median {ms[ms.Length / 2]:F2} ms, "
                + $"p99 {ms[(int)(ms.Length * 0.99)]:F2} ms, p99.9 {ms[(int)(ms.Length * 0.999)]:F2} ms |");
        }
    }
}
