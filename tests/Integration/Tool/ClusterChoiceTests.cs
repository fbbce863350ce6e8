using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>One command works on one cluster: with its profile, and with its registry.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterChoiceTests(TwoClusters two) : IClassFixture<TwoClusters>, IDisposable
{
    private const string Order = """{"type":"record","name":"O","fields":[{"name":"item","type":"string"}]}""";

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-profiles-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("", "", "first")]
    [InlineData("", "KRAFTSHARP_BOOTSTRAP=SECOND", "second")]
    [InlineData("", "KRAFTSHARP_COMMAND_CONFIG=FILE", "second")]
    [InlineData("", "KRAFTSHARP_PROFILE=second", "second")]
    [InlineData("", "KRAFTSHARP_PROFILE=first KRAFTSHARP_BOOTSTRAP=SECOND KRAFTSHARP_REGISTRY=URL", "first")]
    [InlineData(" -b SECOND", "KRAFTSHARP_PROFILE=first", "second")]
    [InlineData(" --command-config FILE", "", "second")]
    [InlineData(" --profile second", "KRAFTSHARP_PROFILE=first", "second")]
    [InlineData(" --profile first", "KRAFTSHARP_COMMAND_CONFIG=FILE", "first")]
    public async Task Command_WithSeveralSources_UsesOneClusterAndItsRegistry(
        string options, string variables, string expected)
    {
        await File.WriteAllTextAsync(Fill("FILE"), Fill("bootstrap.servers=SECOND"));
        await RegisterAsync(two.First, "of-first-value");
        await RegisterAsync(two.Second, "of-second-value");
        await RunAsync($"profiles set first -b {two.First.BootstrapServers} --registry {two.First.SchemaRegistryUrls}");
        await RunAsync("profiles set second -b SECOND");
        await RunAsync("profiles use first");

        Assert.Contains($"of-{expected}\t", (await RunAsync($"topics list{options}", variables)).Output);
        Assert.Contains($"of-{expected}-value", (await RunAsync($"schemas list{options}", variables)).Output);
    }

    [Fact]
    public async Task Profile_WithoutAnAddress_TakesThatOfItsConfig()
    {
        await File.WriteAllTextAsync(Fill("FILE"), Fill("bootstrap.servers = SECOND "));

        await RunAsync("profiles set filed --command-config FILE");

        Assert.Equal(Fill("SECOND"), Assert.Single((await RunAsync("profiles list")).Rows)[2]);
    }

    [Fact]
    public async Task Profile_FromCreationToDeletion_IsPrivateAndShowsNoSecret()
    {
        await File.WriteAllTextAsync(Fill("FILE"), "sasl.password=hush");
        Assert.Equal(2, (await RunAsync("profiles set p")).Code);
        Assert.Equal(2, (await RunAsync("profiles set p -b localhost")).Code);
        await RunAsync("profiles set prod -b SECOND --command-config FILE --admin http://a:1");
        await RunAsync("profile set prod --registry https://ann:hush@x,y@r:2");
        await RunAsync("profiles use prod");

        Assert.Equal(
            ["prod", "yes", Fill("SECOND"), Fill("FILE"), "http://a:1", "https://***@r:2"],
            Assert.Single((await RunAsync("profiles list")).Rows));
        string file = Directory.GetFiles(_folder, "profiles.json", SearchOption.AllDirectories).Single();
        Assert.True(
            OperatingSystem.IsWindows()
            || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.Contains("did you mean 'prod'?", (await RunAsync("topics list --profile prd")).Error);
        await RunAsync("profiles delete prod");
        Assert.Empty((await RunAsync("profiles list")).Rows);
        Assert.DoesNotContain("prod", await File.ReadAllTextAsync(file));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("null")]
    [InlineData("""{"profiles": [null]}""")]
    [InlineData("""{"profiles": [{"name": "a"}]}""")]
    public async Task Profiles_DamagedFile_StopsOnlyCommandsThatNeedIt(string text)
    {
        await File.WriteAllTextAsync(Fill("FILE"), text);

        Assert.Contains("no valid file", (await RunAsync("profiles list", "KRAFTSHARP_PROFILES=FILE")).Error);
        Assert.Equal(0, (await RunAsync("topics list -b SECOND", "KRAFTSHARP_PROFILES=FILE")).Code);
    }

    [Fact]
    public async Task Schemas_ListenerOfAnotherCluster_IsNotUsed()
    {
        await using KafkaTestCluster third = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["schema.registry.optional.listeners"] = two.First.SchemaRegistryUrls,
            },
        });
        await RegisterAsync(two.First, "kept-value");

        ToolRun run = await RunAsync($"schemas delete kept-value -b {third.BootstrapServers}");

        Assert.Equal(1, run.Code);
        Assert.Contains($"belongs to cluster {two.First.ClusterId}", run.Error);
        Assert.Contains("--registry", run.Error);
        Assert.Equal(0, (await RunAsync($"schemas show kept-value -b {two.First.BootstrapServers}")).Code);
    }

    [Fact]
    public async Task Records_WithASchema_UseTheClustersRegistryAndAreDecodedOnATerminal()
    {
        const string Read = "consume typed --from-beginning -e";
        string servers = two.Second.BootstrapServers;
        await RegisterAsync(two.Second, "typed-value");
        await ToolCluster.RunLineAsync("produce typed -f avro", servers, """{"item":"tea"}""");
        await ToolCluster.RunLineAsync("produce typed -f string", servers, "plain");

        Assert.Equal(
            "{\"item\":\"tea\"}\nplain\n", (await ToolCluster.RunLineAsync(Read, servers, onTerminal: true)).Output);
        Assert.StartsWith("\0\0\0\0", (await ToolCluster.RunLineAsync(Read, servers)).Output);

        await ToolCluster.RunLineAsync("produce typed -f hex", servers, "0000ffffff\n0000ffffff");
        ToolRun unknown = await ToolCluster.RunLineAsync(Read, servers, onTerminal: true);
        Assert.Equal((0, 4), (unknown.Code, unknown.Output.Count(letter => letter == '\n')));
        Assert.Single(unknown.Error.Split('\n'), line => line.Contains("printed as they are"));
    }

    [Theory]
    [InlineData("schemas check changed-value FILE -f avro")]
    [InlineData("schemas register changed-value FILE -f avro")]
    [InlineData("produce changed --schema FILE -f avro")]
    public async Task Schema_Incompatible_IsExplainedWithARemedy(string command)
    {
        await RegisterAsync(two.Second, "changed-value");
        await File.WriteAllTextAsync(Fill("FILE"), Order.Replace("item", "price"));

        ToolRun run = await RunAsync($"{command} -b SECOND");

        Assert.Equal(1, run.Code);
        Assert.Contains("and is missing in version 1.\n  hint: Give the field a default.", run.Error);
        Assert.DoesNotContain("{", run.Error);
    }

    private static async Task RegisterAsync(KafkaTestCluster cluster, string subject)
    {
        using SchemaRegistryClient registry = new(cluster.SchemaRegistryUrls);
        await registry.RegisterAsync(subject, new(SchemaType.Avro, Order));
    }

    private string Fill(string text) => text.Replace("SECOND", two.Second.BootstrapServers)
        .Replace("URL", two.Second.SchemaRegistryUrls).Replace("FILE", Path.Combine(_folder, "file"));

    private Task<ToolRun> RunAsync(string line, string variables = "") => ToolCluster.RunLineAsync(
        Fill(line), "",
        variables: $"{variables} HOME={_folder} APPDATA={_folder}".Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => Fill(pair[1])));
}
