using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Server.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class HostTests
{
    [Theory]
    [InlineData("::1 127.0.0.1 127.0.0.2", "127.0.0.1")]
    [InlineData("::2 ::1", "::2")]
    public void Preferred_SeveralAddresses_IsTheFirstIPv4(string addresses, string expected) =>
        Assert.Equal(expected, HostAddresses.Preferred([.. addresses.Split(' ').Select(IPAddress.Parse)]).ToString());

    [Theory]
    [InlineData("b1.example.com", null, null, "b1.example.com")]
    [InlineData("kafka-0", "kafka-0.headless.svc", null, "kafka-0.headless.svc")]
    [InlineData("b1", "b1", "b1.example.com", "b1.example.com")]
    [InlineData("b1", "localhost.localdomain", "192.0.2.1", "b1")]
    public void CanonicalName_DomainIsKnown_HasIt(string host, string? forward, string? reverse, string expected) =>
        Assert.Equal(expected, HostAddresses.CanonicalName(host, name => new IPHostEntry
        {
            HostName = (name == host ? forward : reverse) ?? throw new SocketException(),
            AddressList = [IPAddress.Parse("192.0.2.1")],
        }));

    [Fact]
    public void RaiseMinThreads_BelowTheCurrentMinimum_KeepsIt()
    {
        ServerRun.RaiseMinThreads(2);
        ServerRun.RaiseMinThreads(1);
        ThreadPool.GetMinThreads(out int workers, out _);
        Assert.True(workers >= 2);
    }

    [Fact]
    public void Logger_OutputIsFull_CountsLostLinesAndResumes()
    {
        FullWriter output = new();
        using LineLoggerFactory factory = new(output, new LogLevels(), TimeProvider.System);
        ILogger logger = factory.CreateLogger("test");
        HostingLogMessages.ConfigWarning(logger, "one");
        HostingLogMessages.ConfigWarning(logger, "two");
        output.IsFull = false;
        HostingLogMessages.ConfigWarning(logger, "three");
        Assert.Matches("(?s)2 log messages were lost.*three", output.ToString());
    }

    private sealed class FullWriter : StringWriter
    {
        public bool IsFull { get; set; } = true;

        public override void Flush()
        {
            if (IsFull)
            {
                GetStringBuilder().Clear();
                throw new IOException("No space left on device");
            }
        }
    }
}
