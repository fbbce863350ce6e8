using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class RunClassTests
{
    [Fact]
    public void Classes_CoverEveryCommandThatHasOne() => Assert.Equal(
        KafkaTools.Names.Except(["kafka-run-class", "kafka-server-stop"]), RunClassTool.MappedCommands);

    [Theory]
    [InlineData("org.apache.kafka.tools.TopicCommand --list", "kafka-topics --list")]
    [InlineData("-name x -loggc kafka.tools.GetOffsetShell --topic a", "kafka-get-offsets --topic a")]
    [InlineData("-daemon -name kafkaServer kafka.Kafka a.properties", "kafka-server-start -daemon a.properties")]
    public void Resolve_KnownClass_IsItsCommand(string line, string expected)
    {
        (string name, string[] arguments) = KafkaTools.Resolve("bin/kafka-run-class.sh", line.Split(' '))!.Value;

        Assert.Equal(expected, string.Join(' ', [name, .. arguments]));
    }

    [Theory]
    [InlineData("org.apache.kafka.tools.JmxTool --object-name x", "load main class org.apache.kafka.tools.JmxTool")]
    [InlineData("com.example.TopicCommand --help", "load main class com.example.TopicCommand")]
    [InlineData("-daemon kafka.admin.ConfigCommand --describe", "-daemon is only for kafka.Kafka")]
    [InlineData("-loggc", "The name of the class is missing")]
    [InlineData("-name", "requires an argument")]
    public async Task Run_OtherClass_IsRejectedByName(string line, string expected)
    {
        await using StringWriter error = new();
        (string name, string[] arguments) =
            KafkaTools.Resolve("kraftsharp", ["kafka-run-class", .. line.Split(' ')])!.Value;

        int code = await KafkaTools.Create(name).ExecuteAsync(
            name, arguments, new ToolConfiguration { Error = error }, CancellationToken.None);

        Assert.Equal(1, code);
        Assert.Contains(expected, error.ToString(), StringComparison.Ordinal);
    }
}
