using KRaftSharp.Backup.Running;
using KRaftSharp.Client;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A write of a restore that is refused for much longer than the limit of its retries.</summary>
public sealed class RetriesTests
{
    private const int Attempts = 200;

    [Theory]
    [InlineData(ErrorCode.KafkaStorageError)]
    [InlineData(ErrorCode.NotEnoughReplicas)]
    public void Write_LeaderOrFollowersAreFull_WaitsForRoom(ErrorCode error) =>
        Assert.Equal(Attempts, Call(_ => error, isWrite: true));

    [Fact]
    public void Write_DiskHasFailedAndNobodyLeads_GivesUp() => Assert.Throws<KafkaException>(
        () => Call(attempt => attempt < 9 ? ErrorCode.KafkaStorageError : ErrorCode.LeaderNotAvailable, isWrite: true));

    [Fact]
    public void Read_StorageError_GivesUp() =>
        Assert.Throws<KafkaException>(() => Call(_ => ErrorCode.KafkaStorageError, isWrite: false));

    private static int Call(Func<int, ErrorCode> errorOf, bool isWrite)
    {
        BackupWorld world = new(seed: 0);
        Retries retries = new(world.Archive.Services, firstRetryMs: 10_000);
        int attempts = 0;
        return world.Run(() => retries.RunAsync(
            () => ++attempts == Attempts
                ? Task.FromResult(attempts)
                : throw new KafkaException(errorOf(attempts)),
            default, isWrite));
    }
}
