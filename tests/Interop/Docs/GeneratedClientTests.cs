using System.Net;
using System.Net.Sockets;
using KRaftSharp.Testing;
using NJsonSchema.CodeGeneration.CSharp;
using NSwag;
using NSwag.CodeGeneration.CSharp;
using NSwag.CodeGeneration.OperationNameGenerators;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Gives the OpenAPI document to NSwag, and uses the client that it generates.</summary>
public sealed class GeneratedClientTests
{
    private const string Program = """
        using Generated;
        using Xunit;
        var api = new Client(args[0], new System.Net.Http.HttpClient());
        string cluster = (await api.Get_v3_clustersAsync()).Data.Single().Cluster_id;
        var wanted = new CreateTopicBody { Topic_name = "orders", Partitions_count = 2 };
        await api.Post_v3_clusters_cluster_id_topicsAsync(cluster, wanted, dry_run: true);
        TopicData topic = await api.Post_v3_clusters_cluster_id_topicsAsync(cluster, wanted);
        Assert.Equal(2, topic.Partitions_count);
        await api.Post_v3_clusters_cluster_id_topics_topic_name_recordsAsync(
            cluster, "orders", new() { Partition_id = 0, Value = new() { Type = "STRING", Data = "hello" } });
        RecordsData read = await api.Get_v1_topics_topic_name_partitions_partition_id_recordsAsync("orders", "0", 0);
        Assert.Equal("hello", read.Records.Single().Value!.Text);
        await api.Post_v1_groups_group_id_offsets_resetAsync("orders", new() { To = "earliest", Topics = ["orders"] });
        var error = await Assert.ThrowsAsync<ApiException<Error>>(
            () => api.Post_v3_clusters_cluster_id_topicsAsync(cluster, wanted));
        Assert.Contains("already exists", error.Result.Message);

        """;

    [Fact]
    public async Task Client_FromTheDocument_CreatesATopicAndReadsARecord()
    {
        using TcpListener free = new(IPAddress.Loopback, 0);
        free.Start();
        string url = $"http://{free.LocalEndpoint}";
        free.Stop();
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = url },
        });
        using HttpClient http = new() { BaseAddress = new Uri(url) };
        OpenApiDocument document = await OpenApiDocument.FromJsonAsync(await http.GetStringAsync("/openapi/v1.json"));
        string client = new CSharpClientGenerator(document, new CSharpClientGeneratorSettings
        {
            GenerateOptionalParameters = true,
            OperationNameGenerator = new SingleClientFromOperationIdOperationNameGenerator(),
            CSharpGeneratorSettings = { Namespace = "Generated", JsonLibrary = CSharpJsonLibrary.SystemTextJson },
        }).GenerateFile();

        var program = SnippetTests.Compile(Program + client);
        await Task.Run(() => program.EntryPoint!.Invoke(null, [new[] { url }]));

        await AssertReadsMatchAsync(document, http, cluster.ClusterId);
    }

    private static async Task AssertReadsMatchAsync(OpenApiDocument document, HttpClient http, string cluster)
    {
        (int matched, List<string> errors) = (0, []);
        foreach (OpenApiOperationDescription read in document.Operations.Where(one => one.Method == "get"))
        {
            // A route that waits responds with 204.
            if (!read.Operation.Responses.TryGetValue("200", out OpenApiResponse? success)
                || !success.Content.TryGetValue("application/json", out OpenApiMediaType? body))
            {
                continue;
            }

            string path = string.Join('/', read.Path.Split('/').Select(part => part switch
            {
                "{cluster_id}" => cluster,
                "{broker_id}" or "{partition_id}" => "1",
                ['{', ..] => "orders",
                _ => part,
            }));
            using HttpResponseMessage response = await http.GetAsync(path);
            if (response.IsSuccessStatusCode)
            {
                matched++;
                errors.AddRange(
                    body.Schema.Validate(await response.Content.ReadAsStringAsync()).Select(one => $"{path}: {one}"));
            }
        }

        Assert.True(errors.Count == 0, string.Join('\n', errors));
        Assert.InRange(matched, 40, int.MaxValue);
    }
}
