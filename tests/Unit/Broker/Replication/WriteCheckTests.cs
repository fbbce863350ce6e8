using KRaftSharp.Broker.Replication.Stalls;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

public sealed class WriteCheckTests
{
    [Fact]
    public void Read_RandomBytes_GivesNothingOrTheSameBytes()
    {
        Random random = new(1);
        var tag = new WriteCheck(default, []).ToFields()[0].Tag;
        for (int length = 1; length < 200; length++)
        {
            byte[] bytes = new byte[length];
            random.NextBytes(bytes);
            bytes[0] &= 0x7F; // every negative id means no controller

            WriteCheck? check = WriteCheck.Read(new TaggedFields { { tag, bytes } });

            Assert.Equal(length % 20 == 8 ? bytes : null, check?.ToFields()[0].Data.ToArray());
        }
    }
}
