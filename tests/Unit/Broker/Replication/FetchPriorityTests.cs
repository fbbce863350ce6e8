using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>Runs the paces on a model of a link that is shared equally by the responses under way.</summary>
public sealed class FetchPriorityTests
{
    private const int Megabyte = 1024 * 1024;
    private const int Partitions = 10;
    private const int RunMs = 60_000;

    [Theory]
    [InlineData(5_000, 1, 70, 1, 20)]
    [InlineData(5_000, 1, 85, 1, 8)]
    [InlineData(5_000, 60, 70, 3, 10)]
    [InlineData(125_000, 1, 70, 8, 15)]
    [InlineData(1_250_000, 1, 70, 2, 5)]
    [InlineData(12_000, 100, 10, 1, 70)]
    public void LiveTraffic_FitsTheLink_KeepsUpAndLeavesTheRest(
        int bytesPerMs, int roundTripMs, int livePercent, int backlogs, int minBacklogPercent)
    {
        var (live, backlog) = Run(bytesPerMs, roundTripMs, backlogs, _ => bytesPerMs / 100 * livePercent);

        Assert.InRange(live, livePercent * 0.97, livePercent);
        Assert.InRange(backlog, minBacklogPercent, 100);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public void LiveTraffic_ExceedsTheLink_LeavesASmallShare(int backlogs) =>
        Assert.InRange(Run(125_000, 1, backlogs, _ => 200_000).Backlog, 2, 15);

    [Fact]
    public void LiveTraffic_ItsLeaderIsSlowOnAFreeLink_LeavesTheBacklogAnEighth() =>
        Assert.InRange(Run(125_000, 1, 1, _ => 2000, liveLeaderBytesPerMs: 1000).Backlog, 6, 15);

    [Fact]
    public void LiveTraffic_RareLargeBatches_DoesNotSlowTheBacklog() =>
        Assert.InRange(Run(125_000, 1, 1, nowMs => nowMs % 400 == 0 ? Megabyte : 0).Backlog, 90, 100);

    [Theory]
    [InlineData(600, 1, true)]
    [InlineData(100, 4, false)]
    [InlineData(100, 5, true)]
    public void Response_WithoutRoomForAnotherBatch_IsFull(int valueBytes, int batches, bool isFull)
    {
        byte[] records = [.. Enumerable.Repeat(Orders.Batch(valueBytes), batches).SelectMany(static batch => batch)];
        FetchResponse response = new() { Responses = [new() { Partitions = [new() { Records = records }] }] };

        Assert.Equal(isFull, ResponseSize.Of(response).IsFull(Megabyte, partitionMaxBytes: 1000));
    }

    /// <summary>Returns the percentages of the link that each kind of traffic got.</summary>
    private static (double Live, double Backlog) Run(
        int bytesPerMs, int roundTripMs, int backlogs, Func<int, int> producedAt,
        int liveLeaderBytesPerMs = int.MaxValue)
    {
        FetchPriority priority = new();
        Fetcher live = new(new InSyncPace(priority), roundTripMs);
        List<Fetcher> all = [live];
        all.AddRange(Enumerable.Range(0, backlogs)
            .Select(_ => new Fetcher(new BacklogPace(priority), roundTripMs) { Unread = long.MaxValue }));
        for (int nowMs = 0; nowMs < RunMs; nowMs++)
        {
            live.Unread += producedAt(nowMs);
            int share = bytesPerMs / Math.Max(1, all.Count(static fetcher => fetcher.UnderWay > 0));
            all.ForEach(one => one.Step(nowMs, one == live ? Math.Min(share, liveLeaderBytesPerMs) : share));
        }

        double onePercent = (double)bytesPerMs * RunMs / 100;
        return (live.Copied / onePercent, all.Skip(1).Sum(static fetcher => fetcher.Copied) / onePercent);
    }

    private sealed class Fetcher(IFetchPace pace, int roundTripMs)
    {
        private FetchRequest? _request;
        private int _sentMs;
        private int? _responseBytes;

        public long Unread { get; set; }

        public int UnderWay { get; private set; }

        public long Copied { get; private set; }

        public void Step(int nowMs, int share)
        {
            UnderWay = Math.Max(0, UnderWay - share);
            if (_responseBytes is { } bytes && UnderWay == 0)
            {
                pace.OnResponse(new ResponseSize(Partitions, bytes, bytes / Partitions, BatchBytes: 16_000), nowMs);
                (Copied, _request, _responseBytes) = (Copied + bytes, null, null);
            }

            if (_request is null && !pace.MustWait(nowMs))
            {
                (_request, _sentMs) = (new() { MinBytes = 1, MaxBytes = 10 * Megabyte }, nowMs);
                pace.OnSending(_request, Megabyte, nowMs);
            }

            if (_responseBytes is null && nowMs >= _sentMs + roundTripMs && Unread >= _request?.MinBytes)
            {
                _responseBytes = UnderWay = (int)Math.Min(Unread, _request.MaxBytes);
                Unread -= UnderWay;
            }
        }
    }
}
