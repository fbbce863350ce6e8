using KRaftSharp.Tests.Interop.Answers;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>Responses of a three-node cluster match those of Apache Kafka 4.4.</summary>
public sealed class KafkaResponsesOfThreeTests(ThreeDefaultNodes cluster) : IClassFixture<ThreeDefaultNodes>
{
    [Fact]
    public async Task DifferentialTester_EveryCase_AgreesWithKafka()
    {
        Require.All(Installed.Peers);
        IReadOnlyList<DifferingRun> differences = await DifferentialTester.CompareAsync(cluster);

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }
}
