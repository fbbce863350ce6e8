using System.Buffers.Binary;
using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Controller;

/// <summary>The request of a replica whose disk hangs or is back, as a tagged field of a partition in AlterPartition.
/// </summary>
/// <remarks>The partition proposes an empty ISR. A controller that does not know the field rejects that.</remarks>
/// <param name="IsReclaim">False to leave the ISR. True to lead again, if the named leader epoch is current.</param>
/// <param name="Writable">The replicas that have just shown that they can write.</param>
public sealed record HandoverTag(bool IsReclaim, IReadOnlyList<int> Writable)
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_000;

    public static HandoverTag Reclaim { get; } = new(true, []);

    /// <summary>Returns null if the fields hold no valid request.</summary>
    public static HandoverTag? Read(TaggedFields? fields)
    {
        ReadOnlySpan<byte> bytes = TaggedFields.DataOf(fields, Tag);
        if (bytes is not [0 or 1, ..] || (bytes.Length - 1) % sizeof(int) != 0)
        {
            return null;
        }

        int[] writable = new int[bytes.Length / sizeof(int)];
        for (int i = 0; i < writable.Length; i++)
        {
            writable[i] = BinaryPrimitives.ReadInt32BigEndian(bytes[(1 + (i * sizeof(int)))..]);
        }

        return new HandoverTag(bytes[0] == 1, writable);
    }

    public TaggedFields ToFields()
    {
        byte[] bytes = new byte[1 + (Writable.Count * sizeof(int))];
        bytes[0] = IsReclaim ? (byte)1 : (byte)0;
        for (int i = 0; i < Writable.Count; i++)
        {
            BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1 + (i * sizeof(int))), Writable[i]);
        }

        return new TaggedFields { { Tag, bytes } };
    }
}
