namespace KRaftSharp.Log.Remote;

/// <summary>An object's bytes in memory.</summary>
public sealed class BytesContent(ReadOnlyMemory<byte> bytes) : IObjectContent
{
    public long Length => bytes.Length;

    public void Read(long position, Span<byte> buffer) => bytes.Span.Slice((int)position, buffer.Length).CopyTo(buffer);
}
