namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>MirrorMaker 2 from a cluster into itself, so that each kill hits its source and its target. Its config
/// has addresses, which a move must change.</summary>
internal sealed class MirrorMaker(string name, Workbench bench) : ConnectApplication(name, bench)
{
    public override string Topic => $"a.{Numbers.Topic}";

    public override Task InstallAsync() => Jvm.UseJarsAsync("connect-4.3", "connect");

    protected override Dictionary<string, Dictionary<string, string>> Connectors(string bootstrap) => new()
    {
        ["copy"] = new()
        {
            ["connector.class"] = "MirrorSourceConnector",
            ["exactly.once.support"] = "required",
            ["source.cluster.alias"] = "a",
            ["source.cluster.bootstrap.servers"] = bootstrap,
            ["source.consumer.isolation.level"] = "read_committed",
            ["target.cluster.alias"] = "b",
            ["target.cluster.bootstrap.servers"] = bootstrap,
            ["topics"] = Numbers.Topic,
            ["key.converter"] = "org.apache.kafka.connect.converters.ByteArrayConverter",
            ["value.converter"] = "org.apache.kafka.connect.converters.ByteArrayConverter",
        },
    };
}
