using System.Net.Sockets;
using System.Text;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>The lines that changes over HTTP leave in the log output.</summary>
public sealed class ChangeLineTests
{
    private const string Schema = """{"schema":"\"int\""}""";

    private static readonly string Login = Convert.ToBase64String("admin:secret"u8);

    [Theory]
    [InlineData("")]
    [InlineData("/v1/schema-registry")]
    public async Task Registry_AtEitherPort_LogsEachChangeWithItsStatus(string prefix)
    {
        string own = $"http://127.0.0.1:{TestServer.FreePort()}";
        await using SecureNode node = await StartAsync($"schema.registry.listeners={own}");
        (string Line, string? Body, int Status, bool IsChange)[] requests =
        [
            ("POST /subjects/a%0Ab/versions", "{}", 422, true), ("POST /subjects/pay/versions", Schema, 200, true),
            ("POST /subjects/pay", Schema, 200, false), ("GET /subjects", null, 200, false),
            ("POST /compatibility/subjects/pay/versions/latest", Schema, 200, false),
            ("PUT /config/pay", """{"compatibility":"NONE"}""", 200, true),
            ("PUT /mode", """{"mode":"READWRITE"}""", 200, true), ("DELETE /subjects/pay", null, 200, true),
            ("DELETE /subjects/pay?permanent=true", null, 200, true), ("DELETE /subjects/pay", null, 404, true),
        ];
        string root = prefix.Length == 0 ? own : node.Server.AdminAddresses[0] + prefix;
        foreach ((string line, string? body, int status, _) in requests)
        {
            Assert.Equal((line, status), (line, await SendAsync(line.Replace(" ", $" {root}"), body)));
        }

        Assert.Equal(
            requests.Where(one => one.IsChange).Select(one => LineOf(one.Line.Replace(" ", $" {prefix}"), one.Status)),
            ChangesOf(node));
    }

    [Fact]
    public async Task ProduceStream_ThatNeverEnds_IsLogged()
    {
        const string Topics = "/v3/clusters/secure/topics";
        const string Record = """{"value":{"data":1}}""";
        await using SecureNode node = await StartAsync("");
        Uri admin = new(node.Server.AdminAddresses[0]);
        Assert.Equal(201, await SendAsync($"POST {new Uri(admin, Topics)}", """{"topic_name":"t"}"""));
        Assert.Equal(200, await SendAsync($"POST {new Uri(admin, Topics)}/t/records?dry_run=true", Record));
        using TcpClient client = new();
        await client.ConnectAsync(admin.Host, admin.Port);

        await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(
            $"POST {Topics}/t/records HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic {Login}\r\n"
            + $"Content-Length: 1000\r\n\r\n{Record}\n"));

        await Wait.UntilAsync(() => ChangesOf(node).Count() > 1);
        Assert.Equal([LineOf($"POST {Topics}", 201), LineOf($"POST {Topics}/t/records", 200)], ChangesOf(node));
    }

    private static Task<SecureNode> StartAsync(string line) =>
        SecureNode.StartAsync($"kraftsharp.admin.listeners=http://127.0.0.1:0\n{line}");

    private static string LineOf(string request, int status) =>
        $"admin HTTP: {request} from 127.0.0.1 as User:admin: {status}";

    private static IEnumerable<string> ChangesOf(SecureNode node) =>
        node.Lines.Where(line => line.StartsWith("admin HTTP:", StringComparison.Ordinal));

    private static async Task<int> SendAsync(string line, string? body)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        using HttpRequestMessage request = new(new HttpMethod(line.Split(' ')[0]), line.Split(' ')[1]);
        request.Headers.Authorization = new("Basic", Login);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await http.SendAsync(request);
        return (int)response.StatusCode;
    }
}
