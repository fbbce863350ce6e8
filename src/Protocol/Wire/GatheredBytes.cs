namespace KRaftSharp.Protocol;

/// <summary>Bytes of an <see cref="EncodedFrame"/> that are not copied into its buffer, such as large record batches.
/// They are sent from where they lie, at <paramref name="Position"/> of the buffer's bytes.</summary>
internal readonly record struct GatheredBytes(int Position, ReadOnlyMemory<byte> Bytes);
