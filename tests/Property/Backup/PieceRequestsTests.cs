using KRaftSharp.Backup.Clusters;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A piece of three batches, each of which needs a request of its own.</summary>
public sealed class PieceRequestsTests
{
    private readonly byte[] _piece = [.. Enumerable.Range(0, 3).SelectMany(Batch)];
    private readonly List<(long From, bool HasMore)> _sent = [];
    private long _end;

    [Fact]
    public async Task Piece_IsSent_WaitsOnlyInItsLastRequest()
    {
        Assert.Equal(3, await SendAsync(() => { }));
        Assert.Equal([(0, true), (1, true), (2, false)], _sent);
    }

    [Fact]
    public async Task Leader_ChangesAndLacksWhatHasNotWaited_GetsThePieceAgain()
    {
        Assert.Equal(3, await SendAsync(() => _end = _sent.Count == 3 ? 1 : _end));
        Assert.Equal([(0, false), (1, false), (2, false)], _sent[3..]);
    }

    [Fact]
    public async Task Log_KeepsLosingRecords_Fails()
    {
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => SendAsync(() => _end = 0));
        Assert.Equal(ErrorCode.OffsetOutOfRange, error.Code);
    }

    private static byte[] Batch(int offset)
    {
        using RecordBatchBuilder batch = new(new RecordBatchOptions { BaseOffset = offset });
        batch.Append(0, null, new byte[PieceRequests.MaxBytes / 2]);
        return batch.Build().ToArray();
    }

    private Task<long> SendAsync(Action onRequest) => PieceRequests.SendAsync(0, _piece, (from, batches, hasMore) =>
    {
        _sent.Add((from, hasMore));
        onRequest();
        foreach (RecordBatchView batch in new RecordBatchEnumerator(batches.Span))
        {
            _end = from <= _end
                ? Math.Max(_end, batch.NextOffset)
                : throw new KafkaException(ErrorCode.OffsetOutOfRange);
        }

        return Task.FromResult(_end);
    });
}
