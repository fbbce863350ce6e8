using System.CommandLine;
using System.Text;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions for-key</c>: shows where each of the two usual hashes would place a key.</summary>
internal static class KeyCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> name = new("topic") { Description = "Topic name" };
        Argument<string> key = new("key") { Description = "The key, which need not be in the topic" };
        Option<string?> format = new("--key-format")
        {
            Description = $"string (default), or {string.Join(", ", PlainFormat.Names)}",
            HelpName = "format",
        };
        format.AcceptOnlyFromAmong(["string", .. PlainFormat.Names]);
        name.CompleteWith(Completions.Topics(options));
        Command command = new("for-key", "Show the partition that producers choose for a key") { name, key, format };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            byte[] bytes = PlainFormat.Find(context.Value(format)) is { } plain
                ? RecordInput.ToBytes(plain, context.Required(key))
                : Encoding.UTF8.GetBytes(context.Required(key));
            TopicView topic = (await TopicLookup.FindAsync(admin, [context.Required(name)], cancellation))[0];
            int? byCrc = new Crc32Partitioner().Choose(new() { Topic = topic.Name, Key = bytes }, topic);
            Report report = new("partitioner", "partition", "default of");
            report.Add("murmur2", Murmur2.PartitionOf(bytes, topic.Partitions.Count), "Java, KRaftSharp");
            report.Add("crc32", Cell.Known(byCrc ?? -1), "librdkafka, Confluent.Kafka");
            context.Screen.Show(report);
        });
    }
}
