using KRaftSharp.Log;
using KRaftSharp.Log.Directories;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>A stray log with the cut offsets 20 to 59, in two segments, after a restart.</summary>
public sealed class CutRetentionTests : IDisposable
{
    private const long HourMs = 3_600_000;

    private readonly ManagerFixture _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(HourMs, true, 0, null)]
    [InlineData(3 * HourMs, true, 0, 20L)]
    [InlineData(HourMs, false, 0, 20L)]
    [InlineData(-1, true, 39, 20L)]
    [InlineData(-1, true, 40, 40L)]
    [InlineData(-1, true, 60, null)]
    public async Task Cut_AfterTwoHours_GoesAsItsTopicWould(long retentionMs, bool deletes, long start, long? kept)
    {
        await CutAsync();

        Apply((new LogOptions { RetentionMs = retentionMs, IsDeleted = deletes }, start));

        Assert.Equal(kept, _node.Strays.SingleOrDefault()?.LogStartOffset);
    }

    [Fact]
    public async Task Cut_OfAnUnknownTopic_GoesOnlyWithItsDeletion()
    {
        await CutAsync();

        Apply(null);
        Assert.Single(_node.Strays);
        _node.Manager.CutRetention.OnDeleted(ManagerFixture.OrdersId);
        Apply(null);
        Assert.Empty(_node.Strays);
    }

    [Fact]
    public async Task Strays_OfAnEarlierReleaseOrOfAWholeLog_Stay()
    {
        await CutAsync(stray => Directory.Move(stray.Path, $"{stray.Directory}/orders-0.{new string('7', 32)}-stray"));
        _node.Manager.SetAside(ManagerFixture.Orders, "it is not assigned");

        _node.Manager.CutRetention.OnDeleted(ManagerFixture.OrdersId);
        Apply((new LogOptions { RetentionMs = 1 }, 60));

        Assert.Equal(2, _node.Strays.Count);
    }

    private void Apply((LogOptions, long)? topic) =>
        _node.Manager.CutRetention.Apply(_node.Files.Clock.NowMs + (2 * HourMs), (_, _) => topic);

    private async Task CutAsync(Action<StrayLog>? whileStopped = null)
    {
        await _node.FillAsync(highWatermark: 60);
        _node.Log.TruncateTo(20);
        await _node.RestartAsync(isClean: true, () => whileStopped?.Invoke(_node.Strays[0]));
    }
}
