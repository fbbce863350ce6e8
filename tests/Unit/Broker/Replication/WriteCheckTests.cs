using KRaftSharp.Broker.Replication.Stalls;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

public sealed class WriteCheckTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    public void Read_OwnFields_GivesTheCheck(int? controller)
    {
        WriteCheck sent = new(new(controller, 5), [(new Uuid(1, 2), 3), (new Uuid(4, 5), 0)])
        {
            Slow = controller is null ? null : new SlowFlush(BrokerId: 0, Ms: 400),
        };

        WriteCheck read = WriteCheck.Of(sent.ToData());

        Assert.Equal(sent.Controller, read.Controller);
        Assert.Equal(sent.Replicas, read.Replicas);
        Assert.Equal(sent.Slow, read.Slow);
    }

    [Fact]
    public void Read_TruncatedField_GivesNothing()
    {
        TaggedField whole = OwnMessages.WriteCheck.ToFields(new WriteCheck(default, [(new Uuid(1, 2), 3)]).ToData())[0];
        for (int length = 0; length < whole.Data.Length; length++)
        {
            Assert.Null(OwnMessages.WriteCheck.Read(new TaggedFields { { whole.Tag, whole.Data[..length] } }));
        }
    }
}
