using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The facts about a tiered partition that a restore needs and its segments lack. Stored data: add only
/// optional members.</summary>
/// <param name="Time">Unix milliseconds.</param>
/// <param name="Partitions">The number of partitions of the topic.</param>
/// <param name="Epochs">The leader's epochs. They tell its segments from those that an unclean election has
/// replaced.</param>
/// <param name="TieredEnd">The offset after the last one in the store.</param>
/// <param name="End">The high watermark.</param>
/// <param name="MetadataEnd">The end offset of the metadata that has these configs.</param>
/// <param name="BrokerEpochs">The epochs of all brokers in that metadata.</param>
public sealed record LogDescription(
    long Time, int Partitions, int Replicas, DescribedConfig[] Configs, EpochEntry[] Epochs, long Start,
    long TieredEnd, long End, long MetadataEnd = 0, long[]? BrokerEpochs = null)
{
    /// <summary>The limit above which a number of partitions is taken for damage.</summary>
    public const int MaxPartitions = 1_000_000;

    private const int ChecksumBytes = 9;

    /// <summary>Returns null for damaged bytes.</summary>
    public static LogDescription? TryParse(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return bytes.Length > ChecksumBytes && bytes.StartsWith(ChecksumOf(bytes[ChecksumBytes..]))
                && JsonSerializer.Deserialize(bytes[ChecksumBytes..], DescriptionJson.Default.LogDescription)
                    is { Partitions: > 0 and <= MaxPartitions, Start: >= 0, Time: >= 0 } found
                && found.Time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
                && Array.TrueForAll(found.Configs, static config => config is not null)
                    ? found
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns a line with the CRC-32C of the rest, which is JSON.</summary>
    public byte[] ToBytes()
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(this, DescriptionJson.Default.LogDescription);
        return [.. ChecksumOf(json), .. json];
    }

    internal static byte[] ChecksumOf(ReadOnlySpan<byte> json) =>
        Encoding.ASCII.GetBytes($"{Crc32C.Compute(json):x8}\n");
}

/// <summary>The value of a topic's config, also an inherited one.</summary>
/// <param name="Source">The source as DescribeConfigs numbers it.</param>
public sealed record DescribedConfig(string Name, string Value, int Source);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LogDescription))]
internal sealed partial class DescriptionJson : JsonSerializerContext;
