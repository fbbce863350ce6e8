using System.Text;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Tiering;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Tasks;

/// <summary>The proof that a store belongs to this cluster.</summary>
public sealed class PrefixClaimTests : TieredCase
{
    private const string Claim = "kraftsharp/cluster-id";
    private const string CatalogId = "kraftsharp/catalog-id";

    private static readonly string Foreign = RemoteDeletionTests.KeyOf("other", new Uuid(9, 9), 0, ObjectNames.Log);

    [Theory]
    [InlineData("another cluster", "belongs to the cluster AAAA")]
    [InlineData("another Kafka", "only segments of topics that this cluster does not know")]
    [InlineData("a cluster with the same id", "only segments of topics that this cluster does not know")]
    public void Store_IsOfAnotherCluster_IsLeftAloneUntilTheOperatorClaimsIt(string owner, string reason)
    {
        Create();
        ChangeStore(() =>
        {
            Cluster.Store[Foreign] = [1];
            Cluster.Store[CatalogId] = owner == "another Kafka" ? null : "BBBB"u8.ToArray();
            Cluster.Store[Claim] = owner switch
            {
                "another cluster" => "AAAA"u8.ToArray(),
                "another Kafka" => null,
                _ => Cluster.Store[Claim],
            };
        });

        Assert.Contains(reason, Cluster.Nodes[1].TierStats()!.Blocked, StringComparison.Ordinal);
        Assert.Equal((Foreign, 0), (Assert.Single(Objects).Key, LeaderLog.LocalStartOffset));

        Cluster.Store[Claim] = Encoding.UTF8.GetBytes($"\uFEFF{Cluster.Nodes[1].ClusterId}\r\n");
        Cluster.Store[CatalogId] = null;
        AwaitTiered();
        Cluster.Advance(RoundMs);
        Assert.Null(Cluster.Nodes[1].TierStats()!.Blocked);
    }

    [Fact]
    public void Store_IsEmptyAndOfAClusterWithTheSameId_IsLeftAlone()
    {
        Create();

        ChangeStore(() => Cluster.Store[CatalogId] = "BBBB"u8.ToArray());

        Assert.Contains("another cluster with the id", Cluster.Nodes[1].TierStats()!.Blocked, StringComparison.Ordinal);
        Assert.Empty(Objects);
    }

    [Fact]
    public void Store_WasFilledByKafkaInThisCluster_IsClaimed()
    {
        Create();
        Write(PerSegment + 1);
        AwaitTiered();

        ChangeStore(() => (Cluster.Store[Claim], Cluster.Store[CatalogId], Cluster.Store[Foreign]) = (null, null, [1]));

        AwaitTiered();
        Assert.Equal(Cluster.Nodes[1].ClusterId, Encoding.UTF8.GetString(Cluster.Store[Claim]!));
        AssertReadsBack();
    }

    /// <summary>Changes the store during an outage, after which the leader checks it again.</summary>
    private void ChangeStore(Action change)
    {
        Faults.Outage = ObjectStoreError.Unavailable;
        Write(PerSegment + 1);
        Cluster.Advance(2 * RoundMs);
        change();
        Faults.Heal();
        Cluster.Advance(5 * RoundMs);
    }
}
