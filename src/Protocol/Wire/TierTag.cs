using System.Text;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>The tagged field of DescribeLogDirs with which the tool and the routes ask a broker for the sizes of the
/// tiered partitions that it leads.</summary>
/// <remarks>Apache Kafka ignores the field and does not send it.</remarks>
public static class TierTag
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_000;
    private const string AllTopics = "*";

    // The numbers of an entry, and the lengths of its two texts.
    private const int MaxFixedBytes = 48;

    /// <summary>Returns a request for one topic, or for all. It asks for no replica.</summary>
    public static DescribeLogDirsRequest Ask(string? topic) =>
        new() { Topics = [], UnknownTags = new() { { Tag, Encoding.UTF8.GetBytes(topic ?? AllTopics) } } };

    /// <summary>Returns the test for the topics that a request asks for, or null if it has no such field.</summary>
    public static Func<string, bool>? TopicsOf(DescribeLogDirsRequest request) =>
        Encoding.UTF8.GetString(TaggedFields.DataOf(request.UnknownTags, Tag)) is { Length: > 0 } wanted
            ? topic => wanted == AllTopics || wanted == topic
            : null;

    public static TaggedFields Respond(IReadOnlyList<TierSizes> partitions)
    {
        byte[] bytes =
            new byte[partitions.Sum(one => MaxFixedBytes + Encoding.UTF8.GetByteCount(one.Topic + one.Error))];
        WireWriter writer = new(bytes);
        foreach (TierSizes one in partitions)
        {
            writer.WriteString(one.Topic, compact: true);
            writer.WriteInt32(one.Partition);
            writer.WriteInt64(one.LocalBytes);
            writer.WriteInt64(one.RemoteBytes);
            writer.WriteInt64(one.TotalBytes);
            writer.WriteInt64(one.UploadLagBytes);
            writer.WriteNullableString(one.Error, compact: true);
        }

        return new() { { Tag, bytes.AsMemory(0, writer.Position) } };
    }

    /// <summary>Returns the partitions of a response. A malformed field has none.</summary>
    public static TierSizes[] Read(DescribeLogDirsResponse response)
    {
        List<TierSizes> partitions = [];
        WireReader reader = new(TaggedFields.DataOf(response.UnknownTags, Tag).ToArray());
        while (reader is { Remaining: > 0, HasError: false })
        {
            partitions.Add(new TierSizes(
                reader.ReadString(compact: true), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64(),
                reader.ReadInt64(), reader.ReadInt64(), reader.ReadNullableString(compact: true)));
        }

        return reader.HasError ? [] : [.. partitions];
    }
}
