using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Protocol.Compression;

/// <summary>A writable stream over a pooled buffer that it does not own.</summary>
internal sealed class WriterStream(PooledBytes destination) : ForwardStream
{
    public override bool CanWrite => true;

    public override void Write(ReadOnlySpan<byte> buffer) => destination.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) => destination.Write(buffer.AsSpan(offset, count));
}
