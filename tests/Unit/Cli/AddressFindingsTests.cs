using KRaftSharp.Cli;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class AddressFindingsTests
{
    private readonly ManualTime _time = new();
    private readonly AddressFindings _findings;

    public AddressFindingsTests() => _findings = new(_time);

    private string? Cause => _findings.Explain(ErrorCode.RequestTimedOut)?.Cause;

    [Fact]
    public void AdvertisedAddress_ThatStaysSilent_IsNamedAfterASecond()
    {
        Connect(9092, advertised: 1);
        _findings.OnConnecting(At(1));
        Assert.Null(Cause);

        _time.Advance(1000);

        Assert.Equal("h:9092 responds, but broker 1 advertises h:1, which this machine cannot use: no response", Cause);
        Assert.NotNull(_findings.FindMistake());
    }

    [Fact]
    public void OneBrokerOfTwo_Unreachable_MayBeDown()
    {
        Connect(1, 1, 2);
        _findings.OnConnectFailed(At(2), "h:2: Connection refused");

        Assert.Contains("if broker 2 is down", _findings.Explain(ErrorCode.NetworkException)!.Hint);
        Assert.Null(_findings.FindMistake());
    }

    [Fact]
    public void Address_ThatHasRespondedOrWasAbandonedEarly_IsNotBlamed()
    {
        Connect(1, 1, 2, 3);
        Connect(2, 1, 2, 3);
        _findings.OnConnectFailed(At(2), "h:2: Connection refused");
        _findings.OnConnecting(At(3));
        _findings.OnConnectFailed(At(3), null);
        _time.Advance(5000);

        Assert.Null(Cause);
    }

    [Fact]
    public void Brokers_WithOneAddress_AreNamed()
    {
        Connect(1, 1, 1);

        Assert.Equal("brokers 1 and 2 advertise the same address, h:1", _findings.FindMistake()?.Cause);
    }

    private static BrokerAddress At(int port) => new("h", port);

    private void Connect(int port, params int[] advertised) => _findings.OnConnected(At(port), new MetadataResponse
    {
        Brokers = [.. advertised.Select(
            (one, at) => new MetadataResponse.MetadataResponseBroker { NodeId = at + 1, Host = "h", Port = one })],
    });
}
