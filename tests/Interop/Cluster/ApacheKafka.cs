using KRaftSharp.Tests.Interop.Clients;

namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>One small node of Apache Kafka, with a second listener that needs SASL.</summary>
public sealed class ApacheKafka : LocalNodes
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    public string SaslAddress => $"127.0.0.1:{SparePort}";

    public static string Login => $"""
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=PLAIN
        sasl.jaas.config={Plain} username="mirror" password="mirror-password";
        """;

    protected override int NodeCount => 1;

    protected override string Configs => $"""
        listeners=PLAINTEXT://{AddressOf(1)},CONTROLLER://{ControllerAddressOf(1)},SASL_PLAINTEXT://{SaslAddress}
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
        sasl.enabled.mechanisms=PLAIN
        listener.name.sasl_plaintext.plain.sasl.jaas.config={Plain} user_mirror="mirror-password";
        offsets.topic.num.partitions=1
        transaction.state.log.num.partitions=1
        log.retention.ms=-1
        log.cleaner.backoff.ms=100
        log.cleaner.dedupe.buffer.size=2000000
        broker.session.timeout.ms=3000
        broker.heartbeat.interval.ms=500
        """;

    public Task KillAsync() => DevAsync("kill", "1");

    public Task StartAsync() => DevAsync("start", "1", "--timeout", "300");

    protected override async Task UpAsync()
    {
        await File.WriteAllTextAsync(PathOf("settings"), Configs);
        await DevAsync(
            "up", "--kafka", "--nodes", "1", "--port-base", $"{PortBase}", "--controller-port-base", $"{PortBase + 1}",
            "--port-step", $"{PortStep}", "--config", PathOf("settings"), "--timeout", "300");
    }

    protected override Task DownAsync() => KillAsync();

    private Task<string> DevAsync(params string[] arguments) => Shell.RunAsync(
        "dotnet", [BuiltTool.Assembly, "dev", .. arguments, "--data", PathOf()], timeout: TimeSpan.FromMinutes(6),
        environment: new Dictionary<string, string>
        {
            ["KRAFTSHARP_KAFKA_JARS"] = Installed.JavaClassPath!,
            ["KRAFTSHARP_KAFKA_LOGGING"] =
                $"-Dlog4j2.configurationFile={Repository.PathOf("scripts", "lib", "log4j2.properties")}",
            ["KAFKA_HEAP_OPTS"] = "-Xmx256M -XX:TieredStopAtLevel=1",
        });
}
