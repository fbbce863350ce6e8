using System.Text.Json.Nodes;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Requests that follow the creation of a topic at once. Its last log is created well after the first.
/// </summary>
public sealed class NewTopicTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    private const int Last = 149;

    [Fact]
    public async Task Produce_WithoutAcks_IsNotLost()
    {
        await using KafkaAdmin topics = KafkaAdmin.Create(new ClientOptions { BootstrapServers = admin.Bootstrap });
        await using KafkaProducer producer =
            KafkaProducer.Create(new ProducerOptions { BootstrapServers = admin.Bootstrap, Acks = Acks.None });
        foreach ((string topic, int last) in new[] { ("warm", 0), ("wide", Last) })
        {
            await topics.Topics.CreateAsync(new NewTopic(topic) { Partitions = last + 1 });
            while (!(await topics.Topics.ListAsync()).Any(listed => listed.Name == topic))
            {
                await Task.Yield();
            }

            await producer.SendAsync(new ProducerRecord { Topic = topic, Partition = last, Value = new byte[1] });
        }

        await Wait.UntilAsync(
            async () => (await admin.GetAsync($"/v1/topics/wide/partitions/{Last}/records"))["records"]!.AsArray()
                .Count == 1,
            () => "the record");
    }

    [Fact]
    public async Task ProduceOverHttp_LeaderOnAnotherNode_IsWrittenOnce()
    {
        await using TestServer first =
            await TestServer.StartAsync(("kraftsharp.admin.listeners", "http://127.0.0.1:0"));
        await using TestServer second = await TestServer.StartBrokerAsync(2, first);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = first.AdminAddress };

        // The endpoint retries for five seconds, in which a slow machine creates only a few dozen logs.
        foreach ((string topic, int last) in new[] { ("warm", 0), ("wide", 19) })
        {
            IEnumerable<string> replicas =
                Enumerable.Range(0, last + 1).Select(index => $$"""{"partition_id":{{index}},"broker_ids":[2]}""");
            await PostAsync(
                "topics", $$"""{"topic_name":"{{topic}}","replicas_assignments":[{{string.Join(',', replicas)}}]}""");

            JsonNode written = await PostAsync($"topics/{topic}/records", $$"""{"partition_id":{{last}}}""");

            Assert.Equal((200, 0), ((int?)written["error_code"], (int?)written["offset"]));
        }

        async Task<JsonNode> PostAsync(string path, string body)
        {
            using HttpResponseMessage response =
                await http.PostAsJsonAsync($"{admin.Cluster}/{path}", JsonNode.Parse(body));
            return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        }
    }
}
