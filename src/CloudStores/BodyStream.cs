using KRaftSharp.Log.Remote;

namespace KRaftSharp.CloudStores;

/// <summary>The body of an upload. Between its pieces it reports progress, and pauses, because an SDK hashes a whole
/// body in one go.</summary>
internal sealed class BodyStream(ArraySegment<byte> bytes, RequestLimit limit)
    : MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false)
{
    // The other reads of blocks from a derived MemoryStream end here.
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
