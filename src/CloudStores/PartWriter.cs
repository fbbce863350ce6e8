using System.Buffers;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.CloudStores;

/// <summary>Writes the objects of one store, large ones in parts. All writes together hold a fixed number of parts in
/// memory. Thread-safe.</summary>
/// <remarks>It reads content once and in order, and never after its write has ended.</remarks>
internal sealed class PartWriter(ICloudApi api, int partBytes)
{
    private const int MaxParts = 10_000;
    private const int PartsInFlight = 4;

    private readonly SemaphoreSlim _buffers = new(UploadMemory.MaxParts(BytePool.HeapLimitBytes, partBytes));

    /// <summary>Sends one request with a time limit for its bytes, and translates its errors.</summary>
    public delegate Task Sender(long bytes, Func<RequestLimit, Task> request, CancellationToken cancellation);

    /// <param name="commit">Sends the request that joins the parts, which has a longer time limit.</param>
    public async Task WriteAsync(
        string key, IObjectContent content, Sender send, Sender commit, CancellationToken cancellation)
    {
        if (content.Length <= partBytes)
        {
            ArraySegment<byte> whole = await ReadAsync(content, 0, (int)content.Length, cancellation);
            await SendAsync(whole, send, (body, limit) => api.PutAsync(key, body, limit), cancellation);
            return;
        }

        string upload = "";
        await send(0, async limit => upload = await api.BeginAsync(key, limit.Token), cancellation);
        try
        {
            string[] parts = await WritePartsAsync(key, upload, content, send, cancellation);

            // The commit sends no data, but its time limit grows with the object's size, because the server needs time
            // to join the parts.
            await commit(content.Length / 100, limit => api.CommitAsync(key, upload, parts, limit.Token), cancellation);
        }
        catch
        {
            // The abort is not awaited, so that the caller does not wait for a store that is down. If it fails, a later
            // call of IObjectStore.AbortWritesAsync removes the parts.
            _ = send(0, limit => api.AbortAsync(key, upload, limit.Token), CancellationToken.None);
            throw;
        }
    }

    private async Task<string[]> WritePartsAsync(
        string key, string upload, IObjectContent content, Sender send, CancellationToken cancellation)
    {
        long size = Math.Max(partBytes, (content.Length / MaxParts) + 1);
        string[] parts = new string[(content.Length + size - 1) / size];
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Queue<Task> inFlight = new();
        try
        {
            foreach (int index in Enumerable.Range(0, parts.Length))
            {
                await (inFlight.Count < PartsInFlight ? Task.CompletedTask : inFlight.Dequeue());
                long position = index * size;
                inFlight.Enqueue(SendAsync(
                    await ReadAsync(content, position, (int)Math.Min(size, content.Length - position), stop.Token),
                    send, async (body, limit) => parts[index] = await api.PutPartAsync(key, upload, index, body, limit),
                    stop.Token));
            }

            await Task.WhenAll(inFlight);
            return parts;
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(inFlight).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<ArraySegment<byte>> ReadAsync(
        IObjectContent content, long position, int count, CancellationToken cancellation)
    {
        await _buffers.WaitAsync(cancellation);
        try
        {
            ArraySegment<byte> part = new(ArrayPool<byte>.Shared.Rent(count), 0, count);
            WorkSlices.Read(content, position, part);
            return part;
        }
        catch
        {
            _buffers.Release();
            throw;
        }
    }

    private async Task SendAsync(
        ArraySegment<byte> part, Sender send, Func<Stream, CancellationToken, Task> request,
        CancellationToken cancellation)
    {
        try
        {
            // After a failure, a connection may still read the buffer, so only a success returns it to the pool.
            await send(part.Count, limit => request(new BodyStream(part, limit), limit.Token), cancellation);
            ArrayPool<byte>.Shared.Return(part.Array!);
        }
        finally
        {
            _buffers.Release();
        }
    }
}
