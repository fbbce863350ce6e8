using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class FetchWindowTests
{
    private static readonly byte[] Records = new byte[FetchWindow.MaxBytes];

    private readonly FetchWindow _window = new();

    [Theory]
    [InlineData(0, 500_000, FetchWindow.MinBytes)]
    [InlineData(60, 60_000, FetchWindow.MaxBytes)]
    [InlineData(300, 10_000, FetchWindow.MaxBytes)]
    [InlineData(60, 200, FetchWindow.MinBytes)]
    public void Backlog_AfterALongLink_FindsTheSizeForThisOne(int roundTripMs, int bytesPerMs, int expected)
    {
        Fetch(60, 60_000);
        Fetch(roundTripMs, bytesPerMs);

        Assert.Equal(expected, _window.Bytes);
    }

    [Fact]
    public void Failure_ThenIdlePolls_LeaveTheSmallestSize()
    {
        Fetch(60, 60_000);

        _window.OnEnded(null, 100);
        _window.OnEnded(new FetchResponse(), 500);

        Assert.Equal(FetchWindow.MinBytes, _window.Bytes);
    }

    private void Fetch(int roundTripMs, int bytesPerMs)
    {
        for (int i = 0; i < 5; i++)
        {
            FetchResponse.PartitionData data = new() { Records = Records.AsMemory(0, _window.Bytes) };
            _window.OnSent(0);
            _window.OnEnded(
                new() { Responses = [new() { Partitions = [data] }] }, roundTripMs + (_window.Bytes / bytesPerMs));
        }
    }
}
