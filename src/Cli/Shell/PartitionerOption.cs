using System.CommandLine;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli;

/// <summary><c>--partitioner</c>: places records by the hash of their keys, even if they name a partition.</summary>
internal sealed class PartitionerOption : Option<string?>
{
    public const string Choices = "--partitioner murmur2 (as Java) or crc32 (as librdkafka)";

    public PartitionerOption()
        : base("--partitioner")
    {
        Description = "Place records by key, whatever their original partition: murmur2 hashes like Java, "
            + "crc32 like librdkafka and Confluent.Kafka, fnv1a like Sarama";
        HelpName = "hash";
        AcceptOnlyFromAmong(Array.ConvertAll(KeyHash.All, hash => hash.Name));
    }

    /// <param name="hash">The option's value; null keeps the partitioner of the client config.</param>
    public static ProducerOptions Apply(string? hash, ProducerOptions options) => hash is null
        ? options
        : options with { Partitioner = PartitionerOf(hash), IgnoreKeys = false };

    private static IPartitioner? PartitionerOf(string hash) => hash switch
    {
        "murmur2" => null,
        "crc32" => new Crc32Partitioner(),
        _ => KeyHash.Find(hash),
    };
}
