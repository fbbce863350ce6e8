using KRaftSharp.Server.Admin.Budget;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Sends and receives HTTP bodies so that a slow or greedy caller cannot hold its part of the
/// <see cref="HttpBudget"/> for long. A transfer that stalls for 30 seconds is closed, and a caller that exceeds a
/// limit is paused.</summary>
internal static class HttpTransfers
{
    /// <summary>The size of one read or write, and of a connection's buffer in each direction.</summary>
    public const int PieceBytes = 16 * 1024;

    private const double DrainedBytesPerSecond = 4 << 20;

    // Kestrel's minimum rates are averages, so a transfer that started fast could stall for hours.
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Waits for one read or write, and closes the connection if it stalls.</summary>
    public static async ValueTask<T> WatchAsync<T>(this HttpContext http, ValueTask<T> transfer)
    {
        if (transfer.IsCompleted)
        {
            return await transfer;
        }

        using CancellationTokenSource stall = new(StallTimeout);
        await using CancellationTokenRegistration abort = stall.Token.Register(http.Abort);
        return await transfer;
    }

    /// <summary>Sends a part of the response's body, without a copy of more than one piece.</summary>
    public static async ValueTask SendAsync(this HttpContext http, ReadOnlyMemory<byte> bytes)
    {
        for (int at = 0; at < bytes.Length; at += PieceBytes)
        {
            ReadOnlyMemory<byte> piece = bytes.Slice(at, Math.Min(PieceBytes, bytes.Length - at));
            await http.WatchAsync(http.Response.BodyWriter.WriteAsync(piece, http.RequestAborted));
        }
    }

    /// <summary>Sends a buffer as the rest of the response's body.</summary>
    public static async ValueTask SendAsync(this HttpContext http, ResponseBuffer body)
    {
        foreach (ReadOnlyMemory<byte> chunk in body.Chunks)
        {
            await http.SendAsync(chunk);
        }
    }

    /// <summary>Ends the response to a request that exceeds a limit, and pauses its connection as a quota does in
    /// Kafka (KIP-219). Otherwise a client that repeats the request at once would keep a core busy.</summary>
    public static async Task ThrottleAsync(this HttpContext http)
    {
        double seconds = http.Response.StatusCode == StatusCodes.Status503ServiceUnavailable
            ? 1 // as its Retry-After says
            : Math.Min(1, 0.1 + ((http.Request.ContentLength ?? 0) / DrainedBytesPerSecond));
        await http.Response.CompleteAsync();
        await Task.Delay(TimeSpan.FromSeconds(seconds), http.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
