using System.Text.Json.Nodes;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Requests that the cluster refuses, each sent as a dry run and then for real.</summary>
[Trait("Category", "Slow")]
public sealed class DryRunTests(SecureFixture secure) : IClassFixture<SecureFixture>
{
    private const string Record = "'value':{'type':'STRING','data':'v'}";

    private static (string, string) Endpoint => ("kraftsharp.admin.listeners", "http://127.0.0.1:0");

    [Fact]
    public async Task Changes_RefusedByOneNode_FailAlikeInADryRun()
    {
        await using TestServer server = await TestServer.StartAsync(
            Endpoint, ("delete.topic.enable", "false"), ("offsets.topic.replication.factor", "1"),
            ("offsets.topic.num.partitions", "1"), ("group.initial.rebalance.delay.ms", "0"));
        using HttpClient http = new() { BaseAddress = server.AdminAddress };
        foreach ((string topic, string config, string value) in new[]
        {
            ("plain", "retention.ms", "1d"), ("compacted", "cleanup.policy", "compact"),
            ("small", "max.message.bytes", "10"), ("kept", "cleanup.policy", ""),
        })
        {
            await SendAsync(
                http, $"POST ~/topics {{'topic_name':'{topic}','configs':[{{'name':'{config}','value':'{value}'}}]}}");
        }

        await using KafkaConsumer member = KafkaConsumer.Create(new ConsumerOptions
        {
            BootstrapServers = $"127.0.0.1:{server.ClientPort}",
            GroupId = "busy",
        });
        member.Subscribe(["plain"]);
        await Wait.UntilAsync(async () =>
        {
            await member.PollAsync(TimeSpan.FromMilliseconds(50));
            return (await SendAsync(http, "GET /v1/groups/busy")).Text.Contains("Stable", StringComparison.Ordinal);
        });

        await AssertRefusedAsync(http, "quorum is static", "DELETE /v1/quorum/voters/1");
        await AssertRefusedAsync(http, "quorum is static", AddVoter(2, new Uuid(1, 2).ToString(), "CONTROLLER", 1));
        await AssertRefusedAsync(http, "deletion is disabled", "DELETE ~/topics/plain");
        await AssertRefusedAsync(http, "force=true", "POST /v1/brokers/1:fence");
        await AssertRefusedAsync(http, "has an empty cleanup.policy", "DELETE /v1/topics/kept/records");
        await AssertRefusedAsync(http, "is internal", "DELETE /v1/topics/__consumer_offsets/records");
        await AssertRefusedAsync(http, "error_code\":400", $"POST ~/topics/compacted/records {{{Record}}}");
        await AssertRefusedAsync(http, "error_code\":413", $"POST ~/topics/small/records {{{Record}}}");
        await AssertRefusedAsync(http, "error_code\":400", $"POST ~/topics/__consumer_offsets/records {{{Record}}}");
        await AssertRefusedAsync(
            http, "error_code\":400", $"POST ~/topics/plain/records {{{Record},'timestamp':'2999-01-01T00:00:00Z'}}");
        await AssertRefusedAsync(http, "has members", "POST /v1/topics/plain/dead-letters:replay?progress_group=busy");
        await AssertRefusedAsync(
            http, "has members", "POST /v1/groups/busy/offsets:reset {'to':'latest','topics':['plain']}");
        await AssertRefusedAsync(
            http, "ELECTION_NOT_NEEDED", "POST /v1/elections {'partitions':[{'topic':'plain','partition':0}]}");
        await AssertRefusedAsync(
            http, "INVALID_REPLICA_ASSIGNMENT",
            "POST /v1/reassignments {'moves':[{'topic':'plain','partition':0,'replicas':[7]}]}");
    }

    [Theory]
    [InlineData("type:name", "TOPIC", "t", "alice", "*")]
    [InlineData("only valid name", "CLUSTER", "other", "User:alice", "*")]
    [InlineData("empty resource name", "TOPIC", "", "User:alice", "*")]
    [InlineData("CIDR", "TOPIC", "t", "User:alice", "10.0.0.0/99")]
    public async Task Acl_RefusedByTheController_FailsAlikeInADryRun(
        string cause, string type, string name, string principal, string host)
    {
        using HttpClient admin = secure.Connect(secure.Cluster.Security.Admin);

        await AssertRefusedAsync(
            admin, cause,
            $"POST ~/acls {{'resource_type':'{type}','resource_name':'{name}','pattern_type':'LITERAL',"
            + $"'principal':'{principal}','host':'{host}','operation':'READ','permission':'ALLOW'}}");
    }

    [Fact]
    public async Task Voters_DynamicQuorum_AreCheckedAlikeInADryRun()
    {
        int[] ports = [TestServer.FreePort(), TestServer.FreePort()];
        await using TestServer first = await StartAsync(1);
        await using TestServer second = await StartAsync(2);
        using HttpClient http = new() { BaseAddress = first.AdminAddress };
        JsonNode? observer = null;
        await Wait.UntilAsync(async () =>
        {
            observer = JsonNode.Parse((await SendAsync(http, "GET /v1/quorum")).Text)!["observers"]?.AsArray()
                .FirstOrDefault();
            return observer?["last_caught_up_ms"] is not null;
        });
        (string directory, string other) = ((string)observer!["directory_id"]!, new Uuid(1, 2).ToString());

        await AssertRefusedAsync(http, "only voter", "DELETE /v1/quorum/voters/1");
        await AssertRefusedAsync(http, "not an observer", AddVoter(2, other, "CONTROLLER", ports[1]));
        await AssertRefusedAsync(http, "a host and a port", AddVoter(2, directory, "OTHER", ports[1]));
        await AssertRefusedAsync(http, "50403", AddVoter(2, directory, "CONTROLLER", TestServer.FreePort()));
        await AssertAcceptedAsync(AddVoter(2, directory, "CONTROLLER", ports[1]));
        await AssertRefusedAsync(http, "has the directory id", $"DELETE /v1/quorum/voters/2?directory_id={other}");
        await AssertAcceptedAsync("DELETE /v1/quorum/voters/2");

        async Task AssertAcceptedAsync(string line)
        {
            Assert.Equal((204, ""), await SendAsync(http, line, isDryRun: true));
            Assert.Equal((204, ""), await SendAsync(http, line));
        }

        Task<TestServer> StartAsync(int id) => TestServer.StartAsync(
            Endpoint, ("node.id", $"{id}"), ("controller.quorum.voters", ""),
            ("controller.quorum.bootstrap.servers", $"127.0.0.1:{ports[0]}"),
            ("listeners", $"PLAINTEXT://127.0.0.1:{TestServer.FreePort()},CONTROLLER://127.0.0.1:{ports[id - 1]}"));
    }

    private static string AddVoter(int id, string directory, string listener, int port) =>
        $"POST /v1/quorum/voters {{'voter_id':{id},'directory_id':'{directory}',"
        + $"'endpoints':[{{'name':'{listener}','host':'127.0.0.1','port':{port}}}]}}";

    private static async Task AssertRefusedAsync(HttpClient http, string cause, string line)
    {
        (int Status, string Text) dry = await SendAsync(http, line, isDryRun: true), real = await SendAsync(http, line);
        Assert.True(
            dry.Status == real.Status && dry.Text.Contains(cause, StringComparison.Ordinal)
                && real.Text.Contains(cause, StringComparison.Ordinal),
            $"{line}: the dry run gives {dry}, the request {real}");
    }

    /// <param name="line">The method, the path with ~ for the cluster's root, and a body with ' for quotes.</param>
    private static async Task<(int Status, string Text)> SendAsync(HttpClient http, string line, bool isDryRun = false)
    {
        JsonNode session = JsonNode.Parse(await http.GetStringAsync(new Uri("/v1/session", UriKind.Relative)))!;
        string[] parts = line.Replace("~", $"/v3/clusters/{session["cluster_id"]}").Replace('\'', '"').Split(' ', 3);
        string query = isDryRun ? $"{(parts[1].Contains('?') ? '&' : '?')}dry_run=true" : "";
        using HttpRequestMessage request = new(new HttpMethod(parts[0]), parts[1] + query);
        request.Content = parts.Length > 2 ? new StringContent(parts[2]) : null;
        using HttpResponseMessage response = await http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
