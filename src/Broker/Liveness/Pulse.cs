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

    private const int ConnectedTag = Tag + 1;
    private const int RespondedTag = Tag + 2;
    private const int HeaderBytes = 20;

    /// <summary>The nodes that the sender hears on an open connection. Older nodes send none.</summary>
    public int[] Connected { get; init; } = [];

    /// <summary>The voters whose response to the sender's previous pulse has arrived. Older nodes send none.</summary>
    public int[] Responded { get; init; } = [];

    /// <summary>Returns null if the fields hold no valid pulse.</summary>
    public static Pulse? Read(TaggedFields? fields)
    {
        ReadOnlySpan<byte> bytes = TaggedFields.DataOf(fields, Tag);
        if (bytes.Length < HeaderBytes || bytes.Length % sizeof(int) != 0)
        {
            return null;
        }

        return new Pulse(
            BinaryPrimitives.ReadInt32BigEndian(bytes), BinaryPrimitives.ReadInt64BigEndian(bytes[4..]),
            BinaryPrimitives.ReadInt32BigEndian(bytes[12..]), BinaryPrimitives.ReadInt32BigEndian(bytes[16..]),
            ReadIds(bytes[HeaderBytes..]))
        {
            Connected = ReadIds(TaggedFields.DataOf(fields, ConnectedTag)),
            Responded = ReadIds(TaggedFields.DataOf(fields, RespondedTag)),
        };
    }

    public TaggedFields ToFields()
    {
        byte[] bytes = new byte[HeaderBytes + (Suspects.Length * sizeof(int))];
        BinaryPrimitives.WriteInt32BigEndian(bytes, NodeId);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(4), BrokerEpoch);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(12), LeaderEpoch);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(16), TimeoutMs);
        WriteIds(Suspects, bytes.AsSpan(HeaderBytes));
        return new TaggedFields
        {
            { Tag, bytes }, { ConnectedTag, BytesOf(Connected) }, { RespondedTag, BytesOf(Responded) },
        };
    }

    private static byte[] BytesOf(int[] ids)
    {
        byte[] bytes = new byte[ids.Length * sizeof(int)];
        WriteIds(ids, bytes);
        return bytes;
    }

    private static int[] ReadIds(ReadOnlySpan<byte> bytes)
    {
        int[] ids = new int[bytes.Length / sizeof(int)];
        for (int i = 0; i < ids.Length; i++)
        {
            ids[i] = BinaryPrimitives.ReadInt32BigEndian(bytes[(i * sizeof(int))..]);
        }

        return ids;
    }

    private static void WriteIds(int[] ids, Span<byte> bytes)
    {
        for (int i = 0; i < ids.Length; i++)
        {
            BinaryPrimitives.WriteInt32BigEndian(bytes[(i * sizeof(int))..], ids[i]);
        }
    }
}
