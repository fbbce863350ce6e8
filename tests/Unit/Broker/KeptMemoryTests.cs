using KRaftSharp.Broker.Quotas;
using KRaftSharp.Broker.Telemetry;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Tests.Unit.Broker;

/// <summary>The memory that a broker keeps for clients with very long ids.</summary>
public sealed class KeptMemoryTests
{
    private const int MaxBytes = 1_000_000;
    private const int Fitting = 16;

    [Fact]
    public void RateQuota_LongClientIds_ShareOneBucketUntilTheOthersAreIdle()
    {
        const string Key = "producer_byte_rate";
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new ClientQuotaRecord
        {
            Entity = [new() { EntityType = "client-id", EntityName = null }],
            Key = Key,
            Value = 1000,
        });
        RateQuota quota = new(Key, new QuotaWindows(11, 1000)) { MaxBytes = MaxBytes };
        quota.Update(delta.Apply(default, 0).ClientQuotas);

        foreach (long nowMs in (long[])[0, 60_000])
        {
            for (int i = 0; i < 100; i++)
            {
                quota.Record("alice", LongId(nowMs + i), 1, nowMs);
            }

            Assert.Equal(Fitting + 1, quota.Usages(nowMs).Count);
        }
    }

    [Fact]
    public void Telemetry_LongClientIds_ForgetsTheLeastRecent()
    {
        ClientTelemetry telemetry = new([], 1000, new ManualTime(), new Prng(7)) { MaxBytes = MaxBytes };

        for (int i = 0; i < 100; i++)
        {
            telemetry.Get(new GetTelemetrySubscriptionsRequest(), ClientOf);
        }

        Assert.Equal(Fitting, telemetry.InstanceCount);
    }

    [Fact]
    public void PushedMetrics_LongClientIds_DropsNewClientsUntilTheOthersExpire()
    {
        // One gauge "m" with one point.
        byte[] payload = [10, 20, 18, 18, 18, 16, 10, 1, (byte)'m', 42, 11, 10, 9, 33, 0, 0, 0, 0, 0, 0, 0, 0];
        PushedMetrics pushed = new() { MaxBytes = MaxBytes };
        Prng random = new(7);

        foreach (long nowMs in (long[])[0, 60_000])
        {
            for (int i = 0; i < 100; i++)
            {
                ClientAttributes client = ClientOf(random.NextUuid());
                Assert.True(pushed.TryReceive(new(client, CompressionCodec.None, payload, 1000, false, nowMs)));
            }

            int series = 0;
            pushed.Visit(nowMs, (_, _, _, _) => series++);
            Assert.Equal(Fitting, series);
        }

        Assert.Equal(2 * (100 - Fitting), pushed.DroppedCount);
    }

    private static string LongId(long number) => $"{number}".PadRight(30_000, 'c');

    private static ClientAttributes ClientOf(Uuid id) => new(id, LongId(0), "java", "4", "127.0.0.1", 4000);
}
