using KRaftSharp.Broker.Coordination;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Unit.Log;
using KRaftSharp.Tests.Unit.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Coordination;

public sealed class ShardLoaderTests
{
    [Fact]
    public void Load_BatchBeyondTheLimitForWrites_ReadsEveryRecord()
    {
        int records = (int)(RecordReader.MaxHeldBytes >> 20) + 2;

        Assert.True(Load(ExpandingBatches.Repeated(records, declared: records)));
    }

    [Fact]
    public void Load_UnreadableRecords_FailsWithTheOffset() => Assert.Contains(
        "2 of the 3 records in the batch at offset 0",
        Assert.Throws<InvalidDataException>(() => Load(ExpandingBatches.Repeated(2, declared: 3))).Message);

    [Fact]
    public void Load_ValueIsDamagedFarIntoTheLog_FailsWithTheOffset()
    {
        using LogFixture fixture = new();
        using PartitionLog log = fixture.Open();
        log.AppendAsLeader(fixture.Batch(valueBytes: 50_000), 0);
        log.AppendAsLeader(fixture.Batch(), 0);
        log.Segments[0].File.Write([1], log.SizeBytes - 5);

        var error = Assert.Throws<InvalidDataException>(
            () => ShardLoader.TryLoad(log, CoordinatorKind.Group, null!, static () => false, out _));

        Assert.Contains("corrupt at offset 1", error.Message);
        Assert.Single(log.Damage);
    }

    // The keys are of no known type, so no record reaches the state.
    private static bool Load(byte[] batch)
    {
        using LogFixture fixture = new();
        PartitionLog log = fixture.Open();
        log.AppendAsFollower(batch);
        return ShardLoader.TryLoad(log, CoordinatorKind.Group, null!, static () => false, out _);
    }
}
