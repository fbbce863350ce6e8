using KRaftSharp.Cli.Records;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-console-share-consumer</c> (KIP-932).</summary>
internal sealed class ConsoleShareConsumerTool : ConsoleReader
{
    public override string Syntax => $"""
        This tool helps to read data from Kafka topics using share groups and outputs it to standard output.
        {ReaderSyntax}
        --consumer-config FILE  Deprecated name of --command-config
        --reject  Reject each record instead of accepting it
        --release  Release each record for another delivery
        --reject-message-on-error  Reject records that cannot be decoded
        """;

    protected override string ConfigOption => Args.Spelling("command-config", "consumer-config");

    protected override Task RunAsync()
    {
        Check(Args.Has("topic"), "--topic is a required argument");
        Check(Args.Count("reject", "release") < 2, "At most one of --reject and --release may be specified.");
        Dictionary<string, string> properties = ConsumerProperties("console-share-consumer");
        properties.TryAdd("group.id", "console-share-consumer");
        properties["share.acknowledgement.mode"] = "explicit";
        ShareConsumerOptions options = Logging(ShareConsumerOptions.FromProperties(properties));
        return ReadAsync(properties, () => ConsumeAsync(options));
    }

    private async Task ConsumeAsync(ShareConsumerOptions options)
    {
        AcknowledgeType unlessRejected = Args.Has("release") ? AcknowledgeType.Release : AcknowledgeType.Accept;
        AcknowledgeType type = Args.Has("reject") ? AcknowledgeType.Reject : unlessRejected;
        await using KafkaShareConsumer consumer = KafkaShareConsumer.Create(options);
        consumer.Subscribe(Args["topic"]!);
        while (Remaining > 0)
        {
            IReadOnlyList<ConsumerRecord> records = await consumer.PollAsync(PollTime, Stopping);
            // Records beyond --max-messages get no acknowledgement. The consumer releases them when it closes, as in
            // Kafka's tool.
            AcknowledgeType[] results = [.. records.TakeWhile(_ => Remaining > 0).Select(
                record => Append(new PrintedRecord(record), record.TimestampType) ? type : AcknowledgeType.Reject)];
            Flush();
            foreach ((ConsumerRecord record, AcknowledgeType result) in records.Zip(results))
            {
                consumer.Acknowledge(record, result);
            }

            CheckTimeout(records.Count > 0);
        }

        await consumer.CommitAsync(Stopping);
    }
}
