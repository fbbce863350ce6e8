using System.Diagnostics;
using System.Net;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Service;

/// <summary>One process of samples/Outbox, which can be killed, frozen and started again.</summary>
internal sealed class OutboxInstance(int number, int port, string servers, string database) : IAsyncDisposable
{
    private readonly string _log = Repository.ArtifactOf($"outbox-{number}.log");
    private readonly HttpClient _site = new() { BaseAddress = new($"http://127.0.0.1:{port}") };
    private Process? _process;

    public Task StartWithEmptyLogAsync()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_log)!);
        File.Delete(_log);
        return StartAsync();
    }

    public async Task KillForAsync(TimeSpan time)
    {
        AssertRuns();
        await KillAsync();
        await Task.Delay(time);
        await StartAsync();
    }

    public async Task FreezeForAsync(TimeSpan time)
    {
        await Shell.RunAsync("bash", ["-c", $"kill -STOP {_process!.Id}"]);
        await Task.Delay(time);
        await Shell.RunAsync("bash", ["-c", $"kill -CONT {_process.Id}"]);
    }

    /// <summary>Returns true if the order is saved, by this call or by an earlier one.</summary>
    public async Task<bool> TryOrderAsync(int id, string customer) =>
        await StatusOfAsync(limit => _site.PostAsJsonAsync("orders", new { id, customer, item = "tea" }, limit))
            is HttpStatusCode.Accepted or HttpStatusCode.Conflict;

    public async Task<Shipment[]> ShipmentsAsync() => (await _site.GetFromJsonAsync<Shipment[]>("shipments"))!;

    public void AssertRuns() => Assert.False(_process!.HasExited, $"instance {number} has ended. See {_log}");

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _site.Dispose();
    }

    /// <summary>Returns null if the process is down or frozen.</summary>
    private static async Task<HttpStatusCode?> StatusOfAsync(Func<CancellationToken, Task<HttpResponseMessage>> send)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(5));
        try
        {
            using HttpResponseMessage response = await send(limit.Token);
            return response.StatusCode;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task StartAsync()
    {
        _process = Process.Start("bash",
        [
            "-c", "exec dotnet \"$@\" >>\"$0\" 2>&1", _log, Repository.BuildOf("samples/Outbox", "Outbox.dll"),
            "--urls", $"{_site.BaseAddress}", $"--ConnectionStrings:kafka={servers}",
            $"--ConnectionStrings:db={database}", "--Logging:Console:TimestampFormat=HH:mm:ss ",
        ]);
        Stopwatch waited = Stopwatch.StartNew();
        while (await StatusOfAsync(limit => _site.GetAsync(_site.BaseAddress, limit)) is null)
        {
            AssertRuns();
            Assert.True(waited.Elapsed < TimeSpan.FromMinutes(3), $"instance {number} does not start. See {_log}");
            await Task.Delay(TimeSpan.FromSeconds(0.5));
        }
    }

    private async Task KillAsync()
    {
        using Process? process = _process;
        _process = null;
        if (process is not null)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }

    public sealed record Shipment(int OrderId, string Customer);
}
