using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class TierSizesTests
{
    private static readonly TierSizes[] Sizes =
        [new("a", 0, 1, 2, 3, 4, null), new(new string('t', 249), 7, 0, long.MaxValue, 0, 0, new string('ü', 999))];

    [Fact]
    public void Read_OwnResponse_GivesTheSizes_AndKafkasGivesNone()
    {
        Assert.Equal(Sizes, OwnMessages.Tiers.Response.Read(OwnMessages.Tiers.Response.ToFields(Sizes)));
        Assert.Null(OwnMessages.Tiers.Response.Read(null));
    }

    [Fact]
    public void Read_CutOrChangedBytes_NeverThrows()
    {
        TaggedField field = OwnMessages.Tiers.Response.ToFields(Sizes)[0];
        Prng random = new(38);
        for (int i = 0; i < 2000; i++)
        {
            byte[] bytes = field.Data[..random.Between(1, field.Data.Length)].ToArray();
            bytes[random.Below(Math.Min(bytes.Length, 60))] = (byte)random.Below(256);

            TierSizes[] read = OwnMessages.Tiers.Response.Read(new() { { field.Tag, bytes } }) ?? [];

            Assert.True(read.Length * 38 <= bytes.Length);
        }
    }
}
