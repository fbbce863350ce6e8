using KRaftSharp.Log.Remote;

namespace KRaftSharp.CloudStores;

/// <summary>The body of an upload. An SDK reads and hashes a whole body in one go. So after each slice that is read,
/// this stream renews the request's time limit, and pauses so that other threads can run.</summary>
internal sealed class BodyStream(ArraySegment<byte> bytes, RequestLimit limit)
    : MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false)
{
    // This override is enough. In a class that derives from MemoryStream, the other methods that read a block call this
    // one.
    public override int Read(byte[] buffer, int offset, int count)
    {
        if (Position / WorkSlices.Bytes != (Position + count) / WorkSlices.Bytes)
        {
            limit.Renew();
            WorkSlices.Pause();
        }

        return base.Read(buffer, offset, count);
    }
}
