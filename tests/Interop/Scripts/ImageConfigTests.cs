using System.Text.Json;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Scripts;

/// <summary>The script that turns the variables of the container image into server.properties.</summary>
public sealed class ImageConfigTests : IDisposable
{
    private const string Bitnami = "KAFKA_CFG_PROCESS_ROLES=broker";
    private const string Own = "/var/lib/kafka/data";

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-image-").FullName;

    /// <summary>Inputs and results of KafkaDockerWrapper.prepareServerConfigs in Apache Kafka 4.4.0.</summary>
    public static TheoryData<string> Recorded =>
        [.. File.ReadLines(Repository.PathOf("tests", "Interop", "Scripts", "docker-wrapper.jsonl"))];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [MemberData(nameof(Recorded))]
    public async Task Configure_RecordedCase_GivesKafkasProperties(string line)
    {
        JsonElement recorded = JsonElement.Parse(line);
        File.WriteAllText($"{_folder}/server.properties", "default=yes");
        if (recorded.GetProperty("mounted").GetString() is { } mounted)
        {
            Directory.CreateDirectory($"{_folder}/mounted");
            File.WriteAllText($"{_folder}/mounted/server.properties", mounted);
        }

        string text = await ConfigureAsync(
            [.. recorded.GetProperty("variables").EnumerateObject().Select(one => $"{one.Name}={one.Value}")]);

        // That image has no default for the data, and takes the port of JMX for a setting.
        var expected = recorded.GetProperty("properties").Deserialize<Dictionary<string, string>>()!;
        expected.TryAdd("log.dirs", _folder + Own);
        expected.Remove("jmx.port");
        Assert.Equal(expected, PropertyText.Parse(text));
    }

    [Theory]
    [InlineData("KAFKA_NUM_PARTITIONS=3", 9092, 29093)]
    [InlineData("KAFKA_BROKER_ID=7 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://[::1]:9093", 9093, 29093)]
    [InlineData("KAFKA_LISTENERS=PLAINTEXT://:1,CONTROLLER://:2", 1, 2)]
    [InlineData("KAFKA_LISTENERS=PLAINTEXT://:1 KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT", 1, 29093)]
    public async Task Configure_NoRoleAndNoQuorum_GivesASingleNode(string variables, int port, int controllerPort)
    {
        NodeConfig config = NodeConfig.Parse(PropertyText.Parse(await ConfigureAsync(variables.Split(' '))));

        Assert.Equal((true, port), (config.Listeners[0].IsWildcard, config.Listeners[0].Port));
        Assert.Equal($"{config.NodeId}@localhost:{controllerPort}", config.Properties["controller.quorum.voters"]);
        Assert.Equal(1, config.GetInt("transaction.state.log.min.isr"));
    }

    [Fact]
    public async Task Configure_SecretFiles_BecomeLocationAndPassword()
    {
        File.WriteAllText($"{_folder}/a", "secret\n");

        Dictionary<string, string> properties =
            PropertyText.Parse(await ConfigureAsync("KAFKA_SSL_KEYSTORE_FILENAME=a", "KAFKA_SSL_KEY_CREDENTIALS=a"));

        Assert.Equal(($"{_folder}/a", "secret"), (properties["ssl.keystore.location"], properties["ssl.key.password"]));
    }

    [Theory]
    [InlineData("KAFKA_SSL_TRUSTSTORE_FILENAME=missing")]
    [InlineData("KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181")]
    [InlineData("KAFKA_CFG_ZOOKEEPER_CONNECT=zookeeper:2181")]
    [InlineData("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:SASL_SSL KAFKA_LISTENERS=A://:1,CONTROLLER://:2")]
    [InlineData("KAFKA_ADVERTISED_LISTENERS=CONTROLLER://a:1 KAFKA_PROCESS_ROLES=controller")]
    public async Task Configure_UnusableVariable_NamesIt(string variables) =>
        Assert.StartsWith($"kraftsharp: {variables.Split('=')[0]}", await ConfigureAsync(variables.Split(' ')));

    [Theory]
    [InlineData(Bitnami, "", "process.roles=broker")]
    [InlineData(Bitnami, "", "kraftsharp.image.defaults=bitnami")]
    [InlineData(Bitnami, "", "kraftsharp.image.variables=KAFKA_CFG_PROCESS_ROLES")]
    [InlineData($"{Bitnami} KAFKA_SSL_KEYSTORE_FILENAME=missing", "", "process.roles=broker")]
    [InlineData(Bitnami, "var/lib/kafka/data/meta.properties", "log.dirs=ROOT/var/lib/kafka/data")]
    [InlineData(Bitnami, "bitnami/kafka/config/server.properties", "mounted=yes")]
    [InlineData(Bitnami, "bitnami/kafka/config/server.properties", "cfg.process.roles=broker")]
    [InlineData($"{Bitnami} KAFKA_PROCESS_ROLES=controller", "", "cfg.process.roles=broker")]
    [InlineData($@"{Bitnami} KAFKA_CLIENT_PASSWORDS=a\b", "", @"client.passwords=a\b")]
    [InlineData("KAFKA_PROCESS_ROLES=broker", "bitnami/kafka/data/meta.properties", "log.dirs=ROOT/bitnami/kafka/data")]
    [InlineData("KAFKA_CFG_NUM_PARTITIONS=3", "", "log.dirs=ROOT/var/lib/kafka/data")]
    [InlineData("KAFKA_CLIENT_USERS=app", "", "kraftsharp.image.defaults=voters,listeners")]
    public async Task Configure_ContainerForBitnami_GivesTheKey(string variables, string file, string expected)
    {
        if (file.Length > 0)
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{_folder}/{file}")!);
            File.WriteAllText($"{_folder}/{file}", "mounted=yes");
        }

        Assert.Contains(
            expected.Replace("ROOT", _folder),
            PropertyText.Parse(await ConfigureAsync(variables.Split(' '))).Select(one => $"{one.Key}={one.Value}"));
    }

    [Theory]
    [InlineData("", null, Own)]
    [InlineData($"/tmp:ext4 {Own}:ext4", null, Own)]
    [InlineData("/tmp:tmpfs", null, Own)]
    [InlineData("/tmp:ext4", "/tmp/kafka-logs", "/tmp/kafka-logs")]
    [InlineData("/tmp/kafka-logs:ext4", null, "/tmp/kafka-logs")]
    [InlineData("/tmp/kraft-combined-logs:tmpfs", null, "/tmp/kraft-combined-logs")]
    [InlineData("/bitnami:ext4", null, "/bitnami/kafka/data")]
    [InlineData("/bitnami:ext4", Own, Own)]
    [InlineData("/var/lib/kafka:ext4", null, "/var/lib/kafka/log")]
    [InlineData("/var/lib/kafka:ext4", Own, Own, true)]
    public async Task Configure_NoLogDirs_TakesTheDataOrTheMount(
        string mounts, string? data, string expected, bool warns = false)
    {
        WriteMounts(mounts);
        File.WriteAllText($"{Directory.CreateDirectory(_folder + data).FullName}/meta.properties", "");

        string text = await ConfigureAsync("KAFKA_PROCESS_ROLES=broker");

        Assert.Equal((_folder + expected, warns), (PropertyText.Parse(text)["log.dirs"], text.Contains("anonymous")));
    }

    [Theory]
    [InlineData("", "KAFKA_LOG_DIRS=/a", "|")]
    [InlineData($"{Own}:ext4", "KAFKA_LOG_DIRS=/a", $"ROOT{Own}:|")]
    [InlineData("/var/lib/kafka:ext4", "KAFKA_NODE_ID=1", "ROOT/var/lib/kafka/log:|yes")]
    [InlineData("/data:ext4", "KAFKA_LOG_DIRS=/a", "ROOT/data:|", "/data/lost+found")]
    [InlineData("/data:ext4", "KAFKA_LOG_DIRS=/a", "|", "/data/samples")]
    [InlineData("/mnt:ext4", "KAFKA_LOG_DIRS=/a", "|", "/data")]
    public async Task Configure_Mounts_TellsTheServerOnlyThoseOfTheUser(
        string mounts, string variable, string told, string existing = "")
    {
        Directory.CreateDirectory(_folder + existing);
        const string Script = """
            . packaging/image/configure; configure "$0"{,/mounted,,/out,}
            echo "$(printenv KRAFTSHARP_MOUNTED_VOLUMES)|$(printenv KRAFTSHARP_DEFAULT_LOG_DIRS)"
            """;
        WriteMounts(mounts);

        string output = await Shell.RunAsync("env", ["-i", variable, "/bin/bash", "-c", Script, _folder]);

        Assert.Equal(told.Replace("ROOT", _folder), output.TrimEnd());
    }

    [Fact]
    public async Task Configure_DataVolumeMountedOneLevelUp_IsRefusedUnlessNamed()
    {
        string moved = Directory.CreateDirectory($"{_folder}/var/lib/kafka").FullName;
        File.WriteAllText($"{moved}/meta.properties", "");

        Assert.Equal(
            $"kraftsharp: the volume at /var/lib/kafka has the data of a node. Mount it at {Own}.",
            (await ConfigureAsync("KAFKA_PROCESS_ROLES=broker")).TrimEnd());
        Assert.Equal(moved, PropertyText.Parse(await ConfigureAsync($"KAFKA_LOG_DIRS={moved}"))["log.dirs"]);
    }

    [Theory]
    [InlineData("image")]
    [InlineData("deb")]
    public void ShippedConfig_Parsed_HasOnlyKnownKeys(string package) => Assert.Empty(NodeConfig.Parse(PropertyText
        .Parse(File.ReadAllText(Repository.PathOf("packaging", package, "server.properties")))).UnknownKeys);

    /// <summary>Gives the container the image's anonymous volume, and the user's mounts as POINT:TYPE.</summary>
    private void WriteMounts(string mounts)
    {
        Directory.CreateDirectory($"{_folder}/proc/self");
        File.WriteAllLines($"{_folder}/proc/self/mountinfo",
        [
            "1 0 0:1 / / rw - overlay overlay rw",
            $"2 1 8:1 /var/lib/docker/volumes/{new string('a', 64)}/_data {Own} rw - ext4 /dev/sda rw",
            .. mounts.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(one => $"3 1 8:1 /mine {one.Replace(":", " rw - ")} /dev/sda rw"),
        ]);
    }

    /// <summary>Returns the file, or the error message.</summary>
    private Task<string> ConfigureAsync(params string[] variables) => Shell.RunAsync("env",
    [
        "-i", .. variables, "/bin/bash", "-c",
        """(set -euo pipefail; . packaging/image/configure; configure "$0"{,/mounted,,/out,}; cat "$0/out") 2>&1; :""",
        _folder,
    ]);
}
