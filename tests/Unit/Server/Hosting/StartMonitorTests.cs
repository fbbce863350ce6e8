using KRaftSharp.Broker.Config;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Tests.Unit.Broker.Config;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class StartMonitorTests
{
    private readonly FakeTransport _transport = new();
    private readonly RecordingLoggers _log = new();

    [Theory]
    [InlineData(null, "c1:9093 refuses the connection")]
    [InlineData(ErrorCode.InconsistentClusterId, "c1:9093 has another cluster id")]
    [InlineData(ErrorCode.DuplicateBrokerRegistration, "another running broker has node.id 5")]
    public void Broker_NotRegistered_LogsTheCauseAndEndsAtTheTimeout(ErrorCode? error, string cause)
    {
        StartMonitor monitor = Create(TestConfigs.BrokerOnly);
        Respond(monitor, 1, error is { } code ? new BrokerRegistrationResponse { ErrorCode = code } : null);
        monitor.Check(59_998);
        monitor.Check(59_999);
        Assert.Contains(cause, Assert.Single(_log.Messages));
        Assert.Contains(cause, Assert.Throws<NodeConfigException>(() => monitor.Check(60_000)).Message);
    }

    [Theory]
    [InlineData(ErrorCode.FencedLeaderEpoch, 5, "node.id 5 is taken by the active controller")]
    [InlineData(ErrorCode.UnknownTopicId, -1, "c1:9093 is not a controller listener")]
    [InlineData(ErrorCode.UnknownLeaderEpoch, 1, "the controllers lack metadata", 70)]
    [InlineData(ErrorCode.UnknownLeaderEpoch, -1, "no active controller is reachable", 70)]
    [InlineData(ErrorCode.UnknownLeaderEpoch, 1, "no active controller is reachable", 0)]
    public void Broker_MetadataFetchFails_NamesTheCause(ErrorCode error, int leader, string cause, long ownEnd = 0)
    {
        StartMonitor monitor = Create(TestConfigs.BrokerOnly);
        Respond(monitor, 1, new FetchResponse
        {
            Responses =
                [new() { Partitions = [new() { ErrorCode = error, CurrentLeader = new() { LeaderId = leader } }] }],
        }, ownEnd);
        Assert.Contains(cause, Assert.Throws<NodeConfigException>(() => monitor.Check(60_000)).Message);
    }

    [Fact]
    public void Broker_Registered_EndsOnlyAtTheStartupTimeout()
    {
        StartMonitor monitor = Create("server.max.startup.time.ms=900000");
        Respond(monitor, 1, new BrokerRegistrationResponse());
        monitor.Check(899_999);
        Assert.Throws<NodeConfigException>(() => monitor.Check(900_000));
    }

    [Theory]
    [InlineData(7, null, false)]
    [InlineData(8, 7, false)]
    [InlineData(8, 3, true)]
    [InlineData(8, null, true)]
    public void Broker_RegisteredAtOffsetSeven_EndsIfItsMetadataSkipsThat(int endOffset, int? epoch, bool ends)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        if (epoch is not null)
        {
            delta.Replay(new RegisterBrokerRecord { BrokerId = 5, BrokerEpoch = epoch.Value });
        }

        MetadataImage image = delta.Apply(new LogPoint(1, endOffset), 0);
        StartMonitor monitor = new(TestConfigs.Parse(TestConfigs.BrokerOnly), _transport, _log) { Image = () => image };
        Respond(monitor, 1, new BrokerRegistrationResponse { BrokerEpoch = 7 });

        Exception? error = Record.Exception(() => monitor.Check(60_000));
        Assert.Equal(ends ? true : null, error?.Message.Contains("lack metadata", StringComparison.Ordinal));
    }

    [Fact]
    public void Controller_ForeignVoters_EndsOnlyWithoutAPossibleMajority()
    {
        StartMonitor monitor = Create(
            "process.roles=controller~listeners=CONTROLLER://c1:1~controller.quorum.voters=1@c1:1,2@c2:1,3@c3:1");
        Respond(monitor, 2, new VoteResponse { ErrorCode = ErrorCode.InconsistentClusterId });
        Respond(monitor, 3, null);
        monitor.Check(600_000);
        Respond(monitor, 3, new FetchResponse { ErrorCode = ErrorCode.InconsistentClusterId });
        Assert.Throws<NodeConfigException>(() => monitor.Check(600_000));
    }

    private StartMonitor Create(string changes) => new(TestConfigs.Parse(changes), _transport, _log);

    private void Respond(StartMonitor monitor, int id, IApiMessage? response, long ownEnd = 0)
    {
        FetchRequest fetch = new() { Topics = [new() { Partitions = [new() { FetchOffset = ownEnd }] }] };
        monitor.Open(new PeerEndpoint(id, $"c{id}", 9093), "test").Send(fetch, 0, default, _ => { });
        _transport.Sent[^1].Complete(new(response is null ? RpcStatus.Refused : RpcStatus.Ok, response, 0, null));
    }
}
