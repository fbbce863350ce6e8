using System.Net;
using System.Text.Json.Nodes;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Kit;

/// <summary>The faults of <c>kraftsharp dev</c>, from the command line and over HTTP.</summary>
public sealed class DevFaultTests : IAsyncLifetime
{
    private const string WithExitCode = "\"$@\" 2>&1; echo \"exit $?\"";

    private readonly DevNodes _nodes = new();
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(3) };

    public ValueTask InitializeAsync() => _nodes.InitializeAsync();

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _nodes.DisposeAsync();
    }

    [Fact]
    public async Task Faults_OfThreeNodes_HitAPythonServiceAsOftenAsAsked()
    {
        Require.All(Installed.Python);
        await File.WriteAllTextAsync(
            _nodes.PathOf("more"),
            LocalNodes.Patience + "offsets.topic.num.partitions=1\nauto.create.topics.enable=false");
        await _nodes.DevAsync([.. _nodes.Up, "--config", _nodes.PathOf("more")]);
        await _nodes.ToolAsync("topics", "create", "orders", "receipts", "--timeout-ms", "60s");
        await _nodes.ProduceAsync("orders", ["a\tone"]);
        string cut = (await _nodes.DevAsync("cut", "--client", "python")).Trim();
        await _nodes.DevAsync("fault", "refuse-writes", "--topic", "receipts", "--times", "2");
        await SendAsync(
            HttpMethod.Post, 2, "faults", HttpStatusCode.Created, """{"kind":"lose-ack","topic":"receipts"}""");
        string added = await SendAsync(
            HttpMethod.Post, 3, "faults", HttpStatusCode.Created, """{"kind":"hold-commits","group":"billing"}""");
        int hold = (int)JsonNode.Parse(added)!["id"]!;

        Task<string> service = Shell.RunAsync(
            Installed.PythonProgram,
            [Repository.PathOf("tests/Interop/Members/confluent_orders.py"), _nodes.Bootstrap, "1"],
            timeout: TimeSpan.FromMinutes(5));
        await _nodes.DevAsync("fault", "wait", cut);
        await _nodes.DevAsync("heal", cut);
        await SendAsync(HttpMethod.Get, 1, $"faults/{hold}?hits=1&timeout_ms=120000", HttpStatusCode.OK);
        await SendAsync(HttpMethod.Get, 1, "groups/billing/wait?assigned=1", HttpStatusCode.NoContent);
        Assert.Contains(
            "orders-0: nothing is committed, and the log ends at 1",
            await SendAsync(HttpMethod.Get, 2, "groups/billing/wait?timeout_ms=2000", HttpStatusCode.RequestTimeout));
        Assert.Equal(
            """
            fault 2  refuse-writes (topic receipts, times 2)  2 hits
            fault 3  lose-ack (topic receipts)  1 hit
            fault 4  hold-commits (group billing)  1 hit

            """,
            await _nodes.DevAsync("heal"));
        await _nodes.ToolAsync("groups", "wait", "billing");
        await SendAsync(HttpMethod.Get, 3, "groups/billing/wait", HttpStatusCode.NoContent);

        Assert.Equal("POLICY_VIOLATION\nPOLICY_VIOLATION\ndelivered\n", await service);
        Assert.Equal("one\none\n", await _nodes.ToolAsync("consume", "receipts", "--from-beginning", "--until-end"));
        await CutNodeAsync();
        await MistakesAreNamedAsync();
    }

    [Fact]
    public async Task Node_ThatOtherMachinesCanReach_TakesNoFaults()
    {
        await _nodes.DevAsync([.. _nodes.Up, "--nodes", "1"]);
        await SendAsync(HttpMethod.Get, 1, "faults", HttpStatusCode.OK);
        await _nodes.DevAsync("kill", "1");

        // Another loopback address stands for a public one, which a test must not bind.
        await File.AppendAllTextAsync(_nodes.PathOf("1.properties"), $"""

            listeners={File.ReadLines(_nodes.PathOf("1.properties")).First(line => line.StartsWith("listeners="))[10..]
                .Replace("PLAINTEXT://127.0.0.1", "PLAINTEXT://127.1")}
            advertised.listeners=PLAINTEXT://{_nodes.AddressOf(1)}
            """);
        await _nodes.DevAsync("up", "--timeout", "300");

        Assert.Matches(
            "node 1 takes no faults.*\nexit 1", await _nodes.InShellAsync(WithExitCode, "fault", "hold-writes"));
        await SendAsync(HttpMethod.Get, 1, "faults", HttpStatusCode.NotFound);
    }

    private async Task CutNodeAsync()
    {
        await _nodes.DevAsync("cut", "3");
        await Wait.UntilAsync(async () => !(await IsrAsync()).Contains(3));
        await SendAsync(HttpMethod.Delete, 3, "faults", HttpStatusCode.OK);
        await Wait.UntilAsync(async () => (await IsrAsync()).Contains(3));

        async Task<IEnumerable<int>> IsrAsync()
        {
            using HttpResponseMessage response = await _http.GetAsync(UrlOf(1, "topics/orders/partitions"));
            return response.IsSuccessStatusCode
                ? JsonNode.Parse(await response.Content.ReadAsStringAsync())![0]!["isr"]!.AsArray()
                    .Select(id => (int)id!)
                : [3];
        }
    }

    private async Task MistakesAreNamedAsync()
    {
        await SendAsync(HttpMethod.Post, 1, "faults", HttpStatusCode.BadRequest, """{"kind":"lose-ack","topik":"a"}""");
        await SendAsync(HttpMethod.Post, 1, "faults", HttpStatusCode.BadRequest, """{"kind":"cut-node","node":4}""");
        await SendAsync(HttpMethod.Post, 1, "faults", HttpStatusCode.Created, """{"kind":"hold-writes","topic":"x"}""");
        Assert.Matches("never hit.*\nexit 1", await _nodes.InShellAsync(WithExitCode, "heal"));
        Assert.Equal("[]", await SendAsync(HttpMethod.Get, 2, "faults", HttpStatusCode.OK));
    }

    private Uri UrlOf(int node, string path) => new($"http://{_nodes.AdminAddressOf(node)}/v1/{path}");

    private async Task<string> SendAsync(
        HttpMethod method, int node, string path, HttpStatusCode status, string? body = null)
    {
        using HttpRequestMessage request = new(method, UrlOf(node, path))
        {
            Content = body is null ? null : new StringContent(body, null, "application/json"),
        };
        using HttpResponseMessage response = await _http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == status, $"{method} {path}: {response.StatusCode} {text}");
        return text;
    }
}
