using KRaftSharp.Log;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>The flush marker of a log, across config changes and restarts.</summary>
public sealed class FlushMarkerTests : IDisposable
{
    private readonly ManagerFixture _fixture = new();

    private PartitionLog Log => _fixture.Log;

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task Marker_RecordsFromBeforeTheConfig_WaitsForTheirFlush()
    {
        await _fixture.FillAsync(highWatermark: 60);
        Log.AppendAsLeader(_fixture.Files.Batch(), 0);
        Log.UpdateOptions(Log.Options with { FlushMessages = 1 });
        Log.FlushMarker.SetIfFlushed();
        Assert.False(Log.FlushMarker.IsSet);

        await Log.FlushAsync();
        Log.AppendAsLeader(_fixture.Files.Batch(), 0);
        Log.FlushMarker.SetIfFlushed();
        await _fixture.RestartAsync(isClean: false);

        Assert.True(Log.FlushMarker.IsSet);
    }

    [Fact]
    public async Task Marker_FlushesWereOffForAMoment_IsGone()
    {
        await FillAndMarkAsync();

        Log.UpdateOptions(Log.Options with { FlushMessages = 2 });
        Log.UpdateOptions(Log.Options with { FlushMessages = 1 });
        await _fixture.RestartAsync(isClean: false);

        Assert.False(Log.FlushMarker.IsSet);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_FlushedEndIsMissing_IsNotCleanAndLosesTheMarkerForGood(bool isClean)
    {
        await FillAndMarkAsync();
        await _fixture.Manager.CheckpointAsync();

        await _fixture.RestartAsync(isClean, () => File.Delete($"{_fixture.First}/orders-0/{40:D20}.log"));
        Assert.Equal(40, Log.LogEndOffset);
        Assert.False(_fixture.Manager.HadCleanShutdown);
        await _fixture.RestartAsync(isClean: true);

        Assert.False(Log.FlushMarker.IsSet);
    }

    private async Task FillAndMarkAsync()
    {
        await _fixture.FillAsync(highWatermark: 60);
        Log.UpdateOptions(Log.Options with { FlushMessages = 1 });
        Log.FlushMarker.SetIfFlushed();
        Assert.True(Log.FlushMarker.IsSet);
    }
}
