using KRaftSharp.Tests.Interop.Answers;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>All differential cases recorded from Apache Kafka 4.4. They need a fresh node, because a broker remembers
/// some of their clients.</summary>
[Trait("Category", "Waiting")]
public sealed class AllKafkaResponsesTests(OneNode node) : IClassFixture<OneNode>
{
    [Fact]
    public async Task DifferentialTester_EveryCase_AgreesWithKafka()
    {
        Require.All(Installed.Peers);
        IReadOnlyList<DifferingRun> differences = await DifferentialTester.CompareAsync(node);

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }
}
