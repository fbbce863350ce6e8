using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Gives the consumers of Kafka's command lines the behaviour of Kafka's consumer where ours differs.
/// </summary>
internal static class KafkaConsumerDefaults
{
    public static ConsumerOptions Read(Dictionary<string, string> properties)
    {
        properties.TryAdd("isolation.level", "read_uncommitted");
        properties.TryAdd("auto.offset.reset", "latest");
        return ConsumerOptions.FromProperties(properties) with { ResetsKnownGroups = true };
    }
}
