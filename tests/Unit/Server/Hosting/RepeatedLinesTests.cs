using KRaftSharp.Broker;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class RepeatedLinesTests
{
    [Fact]
    public void WrongProtocol_TriedAgain_IsLoggedOnceForEachClientAndThenCounted()
    {
        (StringWriter output, ManualTime time) = (new(), new(0));
        using LineLoggerFactory factory = new(output, new LogLevels(), time);
        foreach (string client in (string[])["a", "a", "b", "a"])
        {
            BrokerLogMessages.FrameLengthRejected(factory.CreateLogger("n"), client, "PLAINTEXT", 9, 1);
        }

        time.Advance((int)RepeatedLines.Period.TotalMilliseconds);

        Assert.Matches("^.*from a .*\n.*from b .*\n.*Repeated 2 times: .*from a .*\n$", output.ToString());
    }

    [Fact]
    public void ClientId_OfARefusedRequestWithAnyLengthField_IsReadOnlyIfItIsWhole()
    {
        for (int length = 0; length <= ushort.MaxValue; length++)
        {
            byte[] frame = [.. new byte[8], (byte)(length >> 8), (byte)length, .. "shop"u8];

            Assert.Equal(length <= 4 ? "shop"[..length] : "", RequestProcessor.ClientIdOf(frame));
        }

        Assert.Equal("", RequestProcessor.ClientIdOf(new byte[9]));
    }
}
