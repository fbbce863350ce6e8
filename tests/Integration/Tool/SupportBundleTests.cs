using System.IO.Compression;
using System.Text;
using System.Text.Json;
using KRaftSharp.Broker.Config;
using KRaftSharp.Client.Security;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Integration.Tool;

public sealed class SupportBundleTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-bundle-").FullName;
    private readonly string _nobody = $"127.0.0.1:{TestServer.FreePort()}";

    private string Zip => $"{_folder}/bundle.zip";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Bundle_OfASecuredCluster_HasNoPasswordKeyTokenOrRecord()
    {
        Require.Keys();
        await using StreamWriter log = new(
            new FileStream($"{_folder}/node.log", FileMode.Create, FileAccess.Write, FileShare.ReadWrite));
        using LineLoggerFactory loggers = new(log, new LogLevels(LogLevel.Debug), TimeProvider.System);
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 2,
            Secure = true,
            SchemaRegistry = true,
            Loggers = loggers,
            Properties = new Dictionary<string, string>
            {
                ["kraftsharp.admin.tokens"] = "admin:planted-admin-token",
                ["sasl.oauthbearer.token.endpoint.url"] = $"https://bob:planted-in-url@{_nobody}/?k=planted-in-query",
            },
        });
        IReadOnlyDictionary<string, string> settings = cluster.Nodes[0].Node!.Config.Properties;
        await WriteAsync("node.properties", settings.Append(new("# old", "planted-in-comment")));
        await WriteAsync("admin.properties", cluster.Security.ClientProperties());
        SaslOptions bob = await cluster.Security.CreateUserAsync("bob");
        await WriteAsync("bob.properties", cluster.Security.ClientProperties(bob));
        await File.WriteAllTextAsync($"{_folder}/schema.json", """{"type":"object","additionalProperties":false}""");
        string hmac = $"{(await RunAsAsync("bob", "tokens create --output json")).Json.GetProperty("hmac")}";
        await SucceedAsync("configs alter broker 1 --set plugin.passwd=planted-dynamic --yes");
        await SucceedAsync("schemas register checked-value ~/schema.json");
        await SucceedAsync("topics create checked --config kraftsharp.schema.validation=report");
        await cluster.ProduceAsync("checked", "planted-record-key", """{"planted-field":"planted-value"}""");
        await Wait.UntilAsync(async () => (await RunAsAsync("admin", "events")).Output.Contains("planted-field"));

        ToolRun run = await RunAsAsync("admin", "support-bundle ~/bundle.zip -c ~/node.properties --log ~/node.log");

        Dictionary<string, string> files = Unpack();
        string all = string.Concat(files.Values) + run.Output + run.Error;
        string[] keyLines =
        [
            .. from one in settings
               where one.Key.EndsWith("keystore.key", StringComparison.Ordinal)
               select one.Value.Split('\n')[1],
        ];
        Assert.NotEmpty(keyLines);
        Assert.All(
            (string[])["planted", hmac, bob.Password, cluster.Security.Admin.Password, .. keyLines],
            secret => Assert.DoesNotContain(secret, all));
        Assert.Contains("Record 0 of the batch: [hidden]", files["cluster/events.json"]);
        Assert.Contains("Record 0 of the batch: [hidden]", files["logs/1.log"]);
        Assert.Contains("kraftsharp.admin.tokens=[hidden]", files["local/1/settings.properties"]);
        Assert.Contains("kraftsharp.admin.tokens=[hidden]", files["nodes/2/settings.properties"]);
        Assert.Contains("\"plugin.passwd\": \"[hidden]\"", files["cluster/broker-settings.json"]);
        Assert.Contains("(kraftsharp.", files["nodes/2/server.log"]);

        // The server log shows all names, so a user without permissions gets none.
        File.Delete(Zip);
        ToolRun denied = await RunAsAsync("bob", "support-bundle ~/bundle.zip");
        Assert.Equal(1, denied.Code);
        Assert.DoesNotContain(Unpack().Keys, name => name.StartsWith("nodes/", StringComparison.Ordinal));

        Task<ToolRun> RunAsAsync(string user, string line) =>
            RunAsync($"{line} --command-config ~/{user}.properties --timeout-ms 60s", cluster.BootstrapServers);

        async Task SucceedAsync(string line)
        {
            ToolRun step = await RunAsAsync("admin", line);
            Assert.True(step.Code == 0, step.Error);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Bundle_WhileTheClusterBreaks_HasWhatIsLeftAndListsTheRest()
    {
        const string Line = "support-bundle ~/bundle.zip --timeout-ms 60s";
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 3);
        await cluster.CreateTopicAsync("orders", 3);

        ToolRun whole = await RunAsync(Line, cluster.BootstrapServers);

        Assert.True(whole.Code == 0, whole.Error);
        Dictionary<string, string> files = Unpack();
        Assert.Contains("Missing or incomplete:\n  nothing\n", files["README.txt"]);
        Assert.All(files.Keys.Skip(1), name => Assert.Contains(name, files["README.txt"]));
        Assert.All(files.Keys.Skip(1), name => Assert.Contains(name, whole.Output));
        Assert.Equal(3, JsonElement.Parse(files["cluster/quorum.json"]).GetProperty("voters").GetArrayLength());
        Assert.Contains("\"version\": \"1.", files["nodes/3/version.json"]);
        Assert.Contains("\"name\": \"orders\"", files["cluster/topics.json"]);

        File.Delete(Zip);
        cluster.Nodes[1].Pause();
        await cluster.Nodes[2].KillAsync();
        await Wait.UntilAsync(async () => (await RunAsync("cluster health", cluster.Nodes[0].Address)).Code == 4);

        ToolRun broken = await RunAsync(Line, cluster.Nodes[0].Address);

        cluster.Nodes[1].Resume();
        files = Unpack();
        Assert.Equal(1, broken.Code);
        Assert.Contains("no-controller", files["cluster/health.json"]);
        Assert.DoesNotContain("cluster/quorum.json", files.Keys);
        Assert.Contains("node.id=1", files["nodes/1/settings.properties"]);
        Assert.All(
            (string[])["node 2 does not respond", "node 3 does not respond"],
            gap => Assert.True(broken.Error.Contains(gap) && files["README.txt"].Contains(gap), broken.Error));
    }

    [Fact]
    public async Task Bundle_OfAStoppedLocalCluster_HasItsFilesButNoSegment()
    {
        Directory.CreateDirectory($"{_folder}/1/__cluster_metadata-0");
        await WriteAsync("1.properties", [new("log.dirs", $"{_folder}/1"), new("ssl.key.password", "planted-pass")]);
        await File.WriteAllTextAsync($"{_folder}/1.log", "it quoted planted-pass\r\n", Encoding.Unicode);
        await File.WriteAllTextAsync($"{_folder}/1/__cluster_metadata-0/quorum-state", """{"leaderEpoch":7}""");
        await File.WriteAllTextAsync($"{_folder}/0.log", "\0\0\0\0\0\0\0\0planted-value");

        ToolRun run = await RunAsync("support-bundle ~/bundle.zip --data ~/ --log ~/0.log --log - --log ~/no", _nobody);

        Dictionary<string, string> files = Unpack();
        Assert.Equal(1, run.Code);
        Assert.DoesNotContain("planted", string.Concat(files.Values));
        Assert.Equal("it quoted [hidden]\n", files["logs/1.log"]);
        Assert.Equal("piped\n", files["logs/3.log"]);
        Assert.Contains("7", files["local/1/quorum-state"]);
        Assert.All(
            (string[])["broker-settings.json", "logs/2.log", "it is not text", "logs/4.log", "kraftsharp-events.jsonl"],
            gap => Assert.True(run.Error.Contains(gap) && files["README.txt"].Contains(gap), $"{gap}: {run.Error}"));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Zip));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Bundle_BesideASecureLocalCluster_HasItsLogOnlyIfItIsAboutThatCluster(bool isSame)
    {
        await WriteAsync("1.properties", [new("listeners", $"SASL_SSL://{(isSame ? _nobody : "127.0.0.1:1")}")]);
        await File.WriteAllTextAsync($"{_folder}/1.log", "a line\n");

        await ToolCluster.RunAsync(
            ["support-bundle", Zip], _nobody, [], null, variables: new() { ["KRAFTSHARP_DATA"] = _folder });

        Assert.Equal(isSame, Unpack().ContainsKey("logs/1.log"));
    }

    [Fact]
    public async Task Bundle_ToStandardOutput_IsOnlyTheArchive()
    {
        using MemoryStream output = new();

        await ToolCluster.RunAsync(["support-bundle", "-"], _nobody, [], null, watched: output);

        await File.WriteAllBytesAsync(Zip, output.ToArray());
        Assert.Contains("cli.json", Unpack().Keys);
        Assert.Equal(2, (await ToolCluster.RunLineAsync("support-bundle -", _nobody, onTerminal: true)).Code);
    }

    [Fact]
    public async Task Bundle_WithWrongArguments_ChangesNoFile()
    {
        await File.WriteAllTextAsync($"{_folder}/old.zip", "mine");

        Assert.Equal(2, (await RunAsync("support-bundle ~/old.zip", _nobody)).Code);
        Assert.Equal(2, (await RunAsync("support-bundle ~/new.zip --wait-ms 0", _nobody)).Code);
        Assert.Equal(1, (await RunAsync("support-bundle ~/new.zip --command-config ~/typo", _nobody)).Code);

        Assert.Equal("mine", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(_folder))));
    }

    [Fact]
    public async Task Read_ThatBlocks_IsListedAsMissing()
    {
        SupportBundle bundle = new(TimeSpan.FromMilliseconds(1), default);

        await bundle.AddAsync("stuck", "a pipe", _ => new TaskCompletionSource<string>().Task);

        Assert.Contains("no result within", Assert.Single(bundle.WriteTo(Stream.Null, default)).Problem);
    }

    [Theory]
    [InlineData("echo line", "line\n", null)]
    [InlineData("true", null, "gave no lines")]
    [InlineData("echo line; exit 3", null, "exited with 3")]
    public async Task Log_OfAProgram_IsItsOutputOrMissing(string script, string? text, string? problem)
    {
        Require.Shell();
        SupportBundle bundle = new(Wait.Timeout, default);

        await new LocalFiles(bundle).AddOutputAsync("sh", "-c", script);

        BundleFile file = Assert.Single(bundle.WriteTo(Stream.Null, default));
        Assert.Equal(text, file.Text);
        Assert.EndsWith(problem ?? "none", file.Problem ?? "none", StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Log_ThatIsLarge_KeepsTheWholeLinesOfItsEnd()
    {
        string line = $"[{new string('.', 997)}]\n";
        byte[] log = Encoding.UTF8.GetBytes($"first\n{string.Concat(Enumerable.Repeat(line, 9000))}last\n");
        SupportBundle bundle = new(Wait.Timeout, default);

        await new LocalFiles(bundle).AddLogAsync("memory", () => new MemoryStream(log));

        Assert.Equal(
            string.Concat(Enumerable.Repeat(line, LocalFiles.MaxLogChars / line.Length)) + "last\n",
            Assert.Single(bundle.WriteTo(Stream.Null, default)).Text);
    }

    private Task<ToolRun> RunAsync(string line, string servers) => ToolCluster.RunAsync(
        [.. line.Split(' ').Select(word => word.Replace("~", _folder))], servers, "piped\n", null);

    private Task WriteAsync(string name, IEnumerable<KeyValuePair<string, string>> settings) => File.WriteAllLinesAsync(
        $"{_folder}/{name}", settings.Select(one => $"{one.Key}={one.Value.Replace('\\', '/').Replace('\n', ' ')}"));

    private Dictionary<string, string> Unpack()
    {
        using ZipArchive archive = ZipFile.OpenRead(Zip);
        return archive.Entries.ToDictionary(entry => entry.FullName, entry =>
        {
            using StreamReader reader = new(entry.Open());
            return reader.ReadToEnd();
        });
    }
}
