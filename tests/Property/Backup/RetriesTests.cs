using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Backup.Running;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A write of a restore that is refused for much longer than the limit of its retries.</summary>
public sealed class RetriesTests
{
    private const int Attempts = 200;

    [Fact]
    public void Write_DiskIsFull_WaitsForRoom() =>
        Assert.Equal(Attempts, Write(new ReplicaSpace(null, "orders", 1).Reason));

    [Fact]
    public void Write_DiskHasFailed_GivesUp() => Assert.Throws<KafkaException>(() => Write("disk error"));

    private static int Write(string refusal)
    {
        BackupWorld world = new(seed: 0);
        Retries retries = new(world.Archive.Services, firstRetryMs: 10_000);
        int attempts = 0;
        return world.Run(() => retries.RunAsync(
            () => ++attempts == Attempts
                ? Task.FromResult(attempts)
                : throw new KafkaException(ErrorCode.KafkaStorageError, refusal),
            default));
    }
}
