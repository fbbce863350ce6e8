using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Tests.Unit.Broker.Config;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class TakeoverCheckTests
{
    private const int Broker = 4;

    [Theory]
    [InlineData("CONTROLLER", 1, true)]
    [InlineData("CONTROLLER", Broker, false)]
    [InlineData("BROKERS", 1, false)]
    public void OutdatedPassword_OfABroker_HoldsADedicatedControllerThatItLogsInTo(string listener, int id, bool waits)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new RegisterBrokerRecord { BrokerId = Broker });
        Condition outdated = new(FailureCodes.NodePassword.Code, "", listener, "", "", 0, 1, []);

        IEnumerable<HealthReason> findings = TakeoverCheck.Run(
            id, [Sample(1), Sample(2), Sample(3), Sample(Broker) with { Conditions = [outdated] }],
            delta.Apply(new LogPoint(1, 1), 0).Cluster, new Reachability(1, [1, 2, 3], 1, [1, 2, 3, Broker], []),
            TestConfigs.Parse(TestConfigs.BrokerOnly));

        Assert.Equal(waits, findings.Any());
    }

    private static NodeSample Sample(int node) =>
        new(node, 0, 0, 0, 0, 0, default, default, 0, 0, 0, 0, false, false, 0, null, []);
}
