using System.Net;
using System.Net.Sockets;
using System.Text;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Only a registry's own response about a schema counts against a record.</summary>
public sealed class RegistryOutageTests
{
    [Theory]
    [InlineData(404, """{"error_code":404,"message":"No route matches"}""")]
    [InlineData(404, """{"error_code":"none","message":{}}""")]
    [InlineData(404, "not found")]
    [InlineData(400, "plain HTTP on an HTTPS port")]
    [InlineData(302, "")]
    [InlineData(200, "<html>Log in</html>")]
    [InlineData(200, """{"status":"ok"}""")]
    public async Task Lookup_AnotherServerResponds_IsAnOutageWithTheUrl(int status, string body)
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        using SchemaRegistryClient registry = new($"http://user:secret@{server.LocalEndpoint}");
        Task<SchemaRegistryException> lookup =
            Assert.ThrowsAsync<SchemaRegistryException>(() => registry.GetByIdAsync(1));

        await RespondAsync(server, status, body);

        Assert.True(Outages.Include(await lookup));
        Assert.StartsWith($"http://{server.LocalEndpoint} did not respond as", (await lookup).Message);
    }

    [Fact]
    public async Task Deserializer_ReferenceIsMissing_IsAnOutage()
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        using SchemaRegistryClient registry = new($"{server.LocalEndpoint}");
        SchemaDeserializer<string> texts = new(registry, type: null, _ => (_, _) => "");
        Task read = texts.DeserializeAsync(new byte[] { 0, 0, 0, 0, 1 }, default).AsTask();

        await RespondAsync(server, 200, """{"schema":"{}","references":[{"name":"a","subject":"a","version":1}]}""");
        await RespondAsync(server, 404, """{"error_code":40401,"message":"no subject"}""");

        Assert.True(Outages.Include(await Assert.ThrowsAsync<SchemaRegistryException>(() => read)));
    }

    [Fact]
    public async Task Lookup_AnyIdThatARecordCanHave_IsNoOutage()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });
        using SchemaRegistryClient registry = new(cluster.SchemaRegistryUrls);
        int[] ids = [int.MinValue, -1, 0, int.MaxValue];

        foreach (Task lookup in ids.Select(id => registry.GetByIdAsync(id, "t-value"))
            .Append(registry.GetByGuidAsync(Guid.Empty)))
        {
            Assert.False(Outages.Include(await Assert.ThrowsAsync<SchemaRegistryException>(() => lookup)));
        }
    }

    private static async Task RespondAsync(TcpListener server, int status, string body)
    {
        using Socket socket = await server.AcceptSocketAsync();
        await socket.ReceiveAsync(new byte[4096]);
        await socket.SendAsync(Encoding.UTF8.GetBytes(
            $"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
    }
}
