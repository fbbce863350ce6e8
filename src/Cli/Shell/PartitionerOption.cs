using System.CommandLine;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli;

/// <summary><c>--partitioner</c>: places records by the hash of their keys, even if they name a partition.</summary>
internal sealed class PartitionerOption : Option<string?>
{
    public const string Choices = "--partitioner murmur2 (as Java) or crc32 (as librdkafka)";

    public PartitionerOption()
        : base("--partitioner")
    {
        Description = "Place records by key, whatever their original partition: murmur2 hashes like Java, "
            + "crc32 like librdkafka and Confluent.Kafka";
        HelpName = "hash";
        AcceptOnlyFromAmong("murmur2", "crc32");
    }

    /// <param name="hash">The option's value; null keeps the partitioner of the client config.</param>
    public static ProducerOptions Apply(string? hash, ProducerOptions options) => hash is null
        ? options
        : options with { Partitioner = hash == "crc32" ? new Crc32Partitioner() : null, IgnoreKeys = false };
}
