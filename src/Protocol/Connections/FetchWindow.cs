using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol.Connections;

/// <summary>The bytes that a fetcher asks of one partition, unless a setting fixes them. Not thread-safe.</summary>
/// <remarks>Only one fetch is in flight, so Kafka's 1 MiB allows only 17 MB/s at a round trip of 60 ms. So the size
/// doubles while responses are more than half full and the round trip is long. If the round trip is short, the size
/// stays small, which costs less CPU time. It also stays small on a slow link, where a large response would time
/// out.</remarks>
public sealed class FetchWindow
{
    public const int MinBytes = 1024 * 1024;
    public const int MaxBytes = 10 * MinBytes;

    private const int NearMs = 5;
    private const int NearBytesPerMs = 200_000;
    private const int SlowMs = 2000;

    private long _sentMs;
    private (int Asked, long Received)? _last;

    public int Bytes { get; private set; } = MinBytes;

    public void OnSent(long nowMs) => (_sentMs, _last) = (nowMs, null);

    /// <param name="response">Null if the request has failed.</param>
    public void OnEnded(FetchResponse? response, long nowMs)
    {
        _last = response is null ? null : (Bytes, RecordBytesOf(response));
        Bytes = _last is var (asked, received) ? NextBytes(asked, received, nowMs - _sentMs) : MinBytes;
    }

    /// <summary>Counts the flush of the last response as a part of its round trip, because the next request waits for
    /// both.</summary>
    public void OnStored(long nowMs)
    {
        Bytes = _last is var (asked, received) ? NextBytes(asked, received, nowMs - _sentMs) : Bytes;
        _last = null;
    }

    private static int NextBytes(int asked, long received, long elapsedMs) => elapsedMs switch
    {
        > 2 * SlowMs => MinBytes,
        _ when elapsedMs <= NearMs + (received / NearBytesPerMs) => Math.Max(MinBytes, asked / 2),
        < SlowMs when received > asked / 2 => Math.Min(MaxBytes, asked * 2),
        _ => asked,
    };

    private static long RecordBytesOf(FetchResponse response)
    {
        long bytes = 0;
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData data in topic.Partitions)
            {
                bytes += data.Records?.Length ?? 0;
            }
        }

        return bytes;
    }
}
