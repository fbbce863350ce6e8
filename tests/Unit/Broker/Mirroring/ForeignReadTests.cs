using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Unit.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

public sealed class ForeignReadTests
{
    [Fact]
    public void OldMessages_ReadInStepsWithARepeat_KeepTheirOffsets()
    {
        ForeignRead first = new(new(0) { IsStart = true }, new(LegacyVectors.Bytes, 20), checksCrc: true);
        ForeignRead rest = new(new(first.NextOffset) { RepeatsLastBatch = true }, new(LegacyVectors.Bytes, 99), true);

        Assert.Equal(LegacyVectors.Records, LegacyVectors.Read([.. first.Batches.Span, .. rest.Batches.Span]));
    }

    [Fact]
    public void Response_WithAnyDamage_GivesOnlyValidBatchesInOrder()
    {
        Prng random = new(1);
        byte[][] logs = [LegacyVectors.Bytes, LegacyBatches.Upgrade(LegacyVectors.Bytes).ToArray()];
        for (int round = 0; round < 3000; round++)
        {
            byte[] bytes = [.. logs[round % 2]];
            bytes[random.Below(bytes.Length)] = (byte)random.Below(256);
            long next = random.Below(36);

            ForeignRead read = new(new(next) { RepeatsLastBatch = random.Below(2) == 0 }, new(bytes, 30), true);

            foreach (RecordBatchView batch in new RecordBatchEnumerator(read.Batches.Span))
            {
                Assert.True(!batch.IsLegacy && batch.IsCrcValid() && batch.BaseOffset >= next && batch.LastOffset < 30);
                next = batch.NextOffset;
            }

            Assert.Equal(next, read.NextOffset);
        }
    }
}
