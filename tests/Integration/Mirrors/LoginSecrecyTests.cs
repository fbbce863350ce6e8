using System.Net;
using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.KafkaCommands;
using KRaftSharp.Tests.Integration.Tool;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>Looks for the password of a mirror in all that a node or the tool shows.</summary>
[Trait("Category", "Slow")]
public sealed class LoginSecrecyTests : IAsyncLifetime
{
    private static readonly string[] Paths =
    [
        "/v1/mirrors", "/v1/mirrors/old", "/v1/metadata/records?limit=5000", "/v1/health", "/v1/overview", "/metrics",
        "~/broker-configs", "~/brokers/1/configs",
    ];

    private readonly RecordingLoggers _log = new();
    private readonly HttpClient _http = new();
    private readonly StringBuilder _shown = new();
    private KafkaTestCluster _source = null!;
    private KafkaTestCluster _ours = null!;

    private string Segment => Path.Combine(
        _ours.Nodes[0].Node!.Config.MetadataDirectory, "__cluster_metadata-0", "00000000000000000000.log");

    public async ValueTask InitializeAsync()
    {
        _source = await KafkaTestCluster.StartAsync(new TestClusterOptions { Secure = true });
        _ours = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Storage = TestStorage.Disk,
            Loggers = _log,
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0" },
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _ours.DisposeAsync();
        await _source.DisposeAsync();
        _http.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task Password_AcceptedOrRejected_IsOnlyOnTheDisk()
    {
        using MirrorTool tool = new(_ours);
        SaslOptions user = await _source.Security.CreateUserAsync("copier");
        await _source.Security.CreateAclsAsync(
            new AclBinding(AclResourceType.Cluster, AclBinding.ClusterName, "User:copier", AclOperation.Describe),
            new AclBinding(AclResourceType.Topic, "*", "User:copier", AclOperation.All));
        await _source.CreateTopicAsync("orders");
        string login = tool.Write(_source.Security.ClientProperties(user));

        await FailToCreateAsync(await File.ReadAllTextAsync(login), user.Password);
        using (StreamReader events = new(await _http.GetStreamAsync(UrlOf("/v1/events"))))
        {
            Add(await tool.DoAsync($"create old --source {_source.BootstrapServers} --source-config {login}"));
            while (!_shown.ToString().Contains("state.login"))
            {
                _shown.Append(await events.ReadLineAsync() ?? throw new EndOfStreamException());
            }
        }

        await _source.Security.CreateUserAsync("copier"); // with a new password
        await _ours.Nodes[0].StopAsync();
        await _ours.Nodes[0].StartAsync();
        await Wait.UntilAsync(async () => Add(await tool.DoAsync("status old")).Contains("SASL_AUTHENTICATION_FAILED"));
        await LookEverywhereAsync();

        // The login is stored in base64, which has three alignments.
        byte[] password = Encoding.UTF8.GetBytes(user.Password);
        string[] forms = [.. Enumerable.Range(0, 3).Select(skip => Convert.ToBase64String(password, skip, 24))];
        using StreamReader disk = new(File.Open(Segment, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        Assert.Contains(forms, (await disk.ReadToEndAsync()).Contains);
        Assert.All(forms.Append(user.Password), secret => Assert.DoesNotContain(secret, _shown.ToString()));
    }

    private Uri UrlOf(string path) =>
        new(_ours.Nodes[0].Server!.AdminAddresses[0] + path.Replace("~", $"/v3/clusters/{_ours.ClusterId}"));

    private string Add(ToolRun run)
    {
        _shown.Append(run.Output).Append(run.Error);
        return run.Output + run.Error;
    }

    private async Task FailToCreateAsync(string login, string password)
    {
        string[] wrong =
        [
            login.Replace(password, password + "x"),
            $"{login}\nsasl.jaas.config=Module required username=copier password=\"{password}",
            $"{login}\nsasl.jaas.config=Module required username=copier {password};",
        ];
        foreach (string text in wrong)
        {
            using HttpResponseMessage response = await _http.PostAsJsonAsync(
                UrlOf("/v1/mirrors?timeout_ms=60000"),
                new { name = "old", source = _source.BootstrapServers, source_config = text });
            Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
            _shown.Append(await response.Content.ReadAsStringAsync());
        }
    }

    private async Task LookEverywhereAsync()
    {
        foreach (string path in Paths)
        {
            using HttpResponseMessage response = await _http.GetAsync(UrlOf(path));
            Assert.NotEqual(HttpStatusCode.NotFound, response.StatusCode);
            _shown.Append(await response.Content.ReadAsStringAsync());
        }

        string configs = $"kafka-configs --bootstrap-server {_ours.BootstrapServers} --describe --all";
        Assert.Contains("node.id=1", Add(await CommandCluster.RunAsync($"{configs} --broker 1")));
        Assert.DoesNotContain("mirror", Add(await CommandCluster.RunAsync($"{configs} --broker-defaults")));
        Assert.Contains("state.login", Add(await ToolCluster.RunAsync(["dump", Segment], "", "", null)));
        Assert.Contains(
            "state.login",
            Add(await CommandCluster.RunAsync($"kafka-dump-log --files '{Segment}' --cluster-metadata-decoder")));
        Assert.Contains(_log.Messages, line => line.StartsWith("mirror old", StringComparison.Ordinal));
        _shown.AppendJoin('\n', _log.Entries);
    }
}
