using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Appends batches at the log end <paramref name="end"/>, and returns the new end.</summary>
/// <param name="hasMore">True if the leader need not wait for its replicas.</param>
internal delegate Task<long> PieceSender(long end, ReadOnlyMemory<byte> batches, bool hasMore);

/// <summary>Sends one piece of a restore to its leader in several requests.</summary>
/// <remarks>If each request of a megabyte waited until all replicas have flushed it, a disk that needs 10 ms for that
/// would allow only 100 MB/s. So only the last request of a piece waits, which confirms the others too.</remarks>
internal static class PieceRequests
{
    // With its headers, a request fits into a buffer of 1 MiB.
    public const int MaxBytes = (1 << 20) - 4096;

    /// <summary>Returns the new log end, when all in-sync replicas have the batches.</summary>
    public static async Task<long> SendAsync(long end, ReadOnlyMemory<byte> batches, PieceSender send)
    {
        try
        {
            return await SendAllAsync(end, batches, send);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.OffsetOutOfRange)
        {
            // A new leader may lack the requests that have not waited.
            return await SendAllAsync(end, batches, (from, part, _) => send(from, part, hasMore: false));
        }
    }

    private static async Task<long> SendAllAsync(long end, ReadOnlyMemory<byte> batches, PieceSender send)
    {
        do
        {
            int size = FirstSize(batches.Span);
            end = await send(end, batches[..size], hasMore: size < batches.Length);
            batches = batches[size..];
        }
        while (!batches.IsEmpty);

        return end;
    }

    private static int FirstSize(ReadOnlySpan<byte> bytes)
    {
        int size = 0;
        RecordBatchEnumerator batches = new(bytes);
        while (batches.MoveNext() && (size == 0 || batches.BytesUsed <= MaxBytes))
        {
            size = batches.BytesUsed;
        }

        return size;
    }
}
