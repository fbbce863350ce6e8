using System.Buffers.Binary;

namespace KRaftSharp.Quorum.Topics;

/// <summary>The topic of the schema registry, and the conditional appends that only this topic accepts.</summary>
/// <remarks>
/// <para>Two nodes that both have read the topic up to offset 41 must not both register the next schema id. So each
/// asks to append only at offset 42, and the leader rejects the second (the idea of KIP-27).</para>
/// <para>The condition travels in the batch's base offset, which an ordinary producer must leave at 0: N + 1 means
/// "append only at offset N". A leader that does not know this rule rejects the batch, which is safe. See
/// docs/internals/registry.md.</para>
/// </remarks>
public static class SchemasTopic
{
    public const string Name = "_schemas";

    public static void SetExpectedOffset(Span<byte> batch, long offset) =>
        BinaryPrimitives.WriteInt64BigEndian(batch, offset + 1);

    /// <summary>Removes the condition from a batch and returns its offset, or -1 if there is none.</summary>
    public static long TakeExpectedOffset(string topic, Memory<byte> batch)
    {
        if (topic != Name || !BinaryPrimitives.TryReadInt64BigEndian(batch.Span, out long marked) || marked <= 0)
        {
            return -1;
        }

        BinaryPrimitives.WriteInt64BigEndian(batch.Span, 0);
        return marked - 1;
    }
}
