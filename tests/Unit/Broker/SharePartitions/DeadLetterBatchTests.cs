using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.SharePartitions;

public sealed class DeadLetterBatchTests
{
    private const int Limit = 10_000;

    [Theory]
    [InlineData(5_000, true, true)]
    [InlineData(Limit - 10, false, true)]
    [InlineData(Limit * 100, false, true)]
    [InlineData(Limit - 10, true, false)]
    [InlineData(Limit * 100, true, false)]
    public void Write_AnyOriginal_FitsTheTopicAndKeepsTheCopyIfItCan(int length, bool isRandom, bool isCopied)
    {
        byte[] value = new byte[length];
        new Random(1).NextBytes(isRandom ? value : []);
        DeadLetterBatch letters = new(new("g", default, 0), "t", new StateBatch(7, 7, default, 5), "");
        Dictionary<long, OriginalRecord> originals = new() { [7] = new(null, value) };

        byte[] batch = letters.Write(7, originals, Limit, 1, out long next, out bool lacks);

        Assert.InRange(batch.Length, 1, Limit);
        Assert.Equal((8, !isCopied), (next, lacks));
        _ = RecordBatchView.TryParse(batch, out RecordBatchView view);
        using RecordReader records = new(view);
        Assert.True(records.MoveNext());
        Assert.True(records.Current.Value.SequenceEqual(isCopied ? value : []));
    }
}
