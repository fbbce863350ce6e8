using System.Buffers.Binary;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Liveness;

/// <summary>A node's sign of life, as a tagged field of a BeginQuorumEpoch message without topics. That API needs
/// ClusterAction, and Apache Kafka rejects the empty request without any effect.</summary>
/// <param name="BrokerEpoch">The epoch of the sender's broker registration, or -1.</param>
/// <param name="LeaderEpoch">The epoch in which the sender leads the quorum, or -1.</param>
/// <param name="TimeoutMs">The silence that the sender asks the others to tolerate.</param>
/// <param name="Suspects">The nodes that the sender no longer hears.</param>
internal sealed record Pulse(int NodeId, long BrokerEpoch, int LeaderEpoch, int TimeoutMs, int[] Suspects)
{
    /// <summary>Far above Kafka's tags, which count from 0. Another layout needs another tag.</summary>
    public const int Tag = 10_000;

    /// <summary>The first version of BeginQuorumEpoch with tagged fields.</summary>
    public const short Version = 1;

    private const int HeaderBytes = 20;

    /// <summary>Returns null if the fields hold no valid pulse.</summary>
    public static Pulse? Read(TaggedFields? fields)
    {
        ReadOnlySpan<byte> bytes = TaggedFields.DataOf(fields, Tag);
        if (bytes.Length < HeaderBytes || bytes.Length % sizeof(int) != 0)
        {
            return null;
        }

        int[] suspects = new int[(bytes.Length - HeaderBytes) / sizeof(int)];
        for (int i = 0; i < suspects.Length; i++)
        {
            suspects[i] = BinaryPrimitives.ReadInt32BigEndian(bytes[(HeaderBytes + (i * sizeof(int)))..]);
        }

        return new Pulse(
            BinaryPrimitives.ReadInt32BigEndian(bytes), BinaryPrimitives.ReadInt64BigEndian(bytes[4..]),
            BinaryPrimitives.ReadInt32BigEndian(bytes[12..]), BinaryPrimitives.ReadInt32BigEndian(bytes[16..]),
            suspects);
    }

    public TaggedFields ToFields()
    {
        byte[] bytes = new byte[HeaderBytes + (Suspects.Length * sizeof(int))];
        BinaryPrimitives.WriteInt32BigEndian(bytes, NodeId);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(4), BrokerEpoch);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(12), LeaderEpoch);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(16), TimeoutMs);
        for (int i = 0; i < Suspects.Length; i++)
        {
            BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(HeaderBytes + (i * sizeof(int))), Suspects[i]);
        }

        return new TaggedFields { { Tag, bytes } };
    }
}
