using System.Buffers;
using System.Text;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Tests.Unit.Architecture;
using KRaftSharp.Tests.Unit.Broker;
using KRaftSharp.Tests.Unit.Broker.Mirroring;
using KRaftSharp.Tests.Unit.Reference;
using KRaftSharp.Tiering.Status;
using KRaftSharp.Tiering.Stores;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Server.Admin;

/// <summary>Each finding of the health check has a series, and the shipped rule takes every series.</summary>
public sealed class HealthMetricsTests
{
    private const string Gauge = "kraftsharp_health_findings";
    private const string Validation = "kraftsharp.schema.validation";

    [Fact]
    public void Gauge_EachCodeThatTheProductDeclares_HasASeries()
    {
        ManualCluster cluster = new("min.insync.replicas=2", "3:kraftsharp.max.broker.partitions=1");
        cluster.WithOrders(replicas: 3);
        ConditionKind[] judged = [.. Members.StaticFields<ConditionKind>(typeof(HealthCodes))];
        ConditionKind[] all = [.. HealthCodesPage.Kinds().SelectMany(same => same).Where(kind => !kind.IsOfCheck)];
        HashSet<string> series = [];

        // A code of the state of the cluster counts only if a check finds it, or the product raises it itself.
        foreach (ConditionKind kind in all.Except(judged).Union(RaisedHealthCodes()))
        {
            cluster.Nodes[0].Conditions.Raise(kind, "test", new("It fails.") { PatienceMs = 0 });
            series.UnionWith(Scrape(cluster, 0));
            cluster.Nodes[0].Conditions.Clear(kind, "test");
        }

        series.UnionWith(BadStates(cluster).SelectMany(SeriesOf));
        string[] missing =
            [.. all.Select(kind => $"{kind.Code} {(kind.IsRed ? "critical" : "warning")}").Except(series)];
        Assert.True(missing.Length == 0, $"No series, or no case in {nameof(BadStates)}: {string.Join(", ", missing)}");
    }

    [Fact]
    public void Findings_OfTheHealthReport_ComeOnlyFromTheSharedList()
    {
        string[] checks = ["Reasons", "Finding", "WithConditions"];
        IEnumerable<string> files =
            from file in SourceTree.CSharpFiles
            where file.StartsWith("src/Server/", StringComparison.Ordinal) && !file.Contains("/Admin/Health/")
            from call in SourceTree.Nodes<InvocationExpressionSyntax>(file)
            where call.Expression is MemberAccessExpressionSyntax access && checks.Contains(access.Name.Identifier.Text)
            select Path.GetFileName(file);

        // The check before a restart predicts findings, and reports none of the cluster's present state.
        Assert.Equal(["RestartCheck.cs"], files.Distinct());
    }

    [Fact]
    public void Rule_OfTheGauge_LeavesOutNoCodeAndKeepsItsSeverity()
    {
        string rule = Assert.Single(
            File.ReadAllText(Repository.PathOf("docs", "alerts.yml")).Split("- alert: "), one => one.Contains(Gauge));

        Assert.Contains($"max by (job, namespace, code, severity) ({Gauge}) > 0", rule);
        Assert.DoesNotContain("labels:", rule);
    }

    [Fact]
    public void Gauge_BrokerIsFencedAndReturns_FollowsTheMetadata()
    {
        ManualCluster cluster = new();
        cluster.WithOrders(replicas: 3);
        using ManualScraper scraper = new(cluster, 1);
        Assert.Empty(Parse(scraper.Scrape()));

        cluster.Fence(2);
        cluster.Advance(1000);
        Assert.Equal(
            ["fenced-brokers warning", "offline-replicas warning", "under-replicated warning"],
            Parse(scraper.Scrape()));

        cluster.Run(() => cluster.Nodes[2].SetOperatorFence(false));
        cluster.AdvanceUntil(() => Parse(scraper.Print()).Length == 0);
    }

    [Fact]
    public void Gauge_AllDisksOfOneNodeAreFull_IsCriticalWhileTheClusterIsYellow()
    {
        HealthFacts facts = FactsOf(new ManualCluster());
        NodeSample roomy = new(1, 0, 0, 0, 0, 0, default, default, 0, 0, 0, 0, false, false, 0, null, [])
        {
            Disks = [new("/a", true, 1000, 900)],
        };
        NodeSample full = roomy with { Disks = [new("/a", true, 1000, 1) { IsBelowReserve = true }] };

        Assert.Contains("disk-full critical", SeriesOf(facts with { Samples = [full] }));
        Assert.Contains("disk-full warning", SeriesOf(facts with { Samples = [full, roomy] }));
    }

    [Fact]
    public void Gauge_ClockOfAnotherNodeIsWrong_ReportsIt()
    {
        ManualCluster cluster = new();
        cluster.ClockErrors[2] = TimeSpan.FromHours(1);
        cluster.Advance(20_000);

        Assert.Equal(["clock-skew warning"], Scrape(cluster, 1));
    }

    [Fact]
    public void Gauge_ValidatedTopicOnABrokerOfApacheKafka_ReportsIt()
    {
        ManualCluster cluster = new(
            NullLoggerFactory.Instance, [],
            asKafka34: (request, _) => request is ApiVersionsRequest ? new ApiVersionsResponse() : null);
        CreateTopicsRequest create = new() { Topics = [MirroredCluster.NewOrders()] };
        cluster.Call<CreateTopicsResponse>(create, 0);
        cluster.Advance(3000);
        Assert.Empty(Scrape(cluster, 1));

        IncrementalAlterConfigsRequest.AlterConfigsResource topic = new()
        {
            ResourceType = 2,
            ResourceName = Orders.Name,
            Configs = [new() { Name = Validation, Value = "payload" }],
        };
        cluster.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest { Resources = [topic] }, 0);
        cluster.Advance(1000);

        Assert.Equal(["validation-skipped warning"], Scrape(cluster, 1));
    }

    [Fact]
    public void Census_OfAnIdleNode_IsCountedAgainOnlyAfterAChange()
    {
        ManualCluster cluster = new();
        cluster.WithOrders(replicas: 3);
        HealthFacts facts = FactsOf(cluster);
        PartitionCensus first = PartitionCensus.Of(facts.Image, facts.Configs);
        cluster.Advance(5000);
        MetadataImage later = cluster.Nodes[1].Image;

        Assert.NotSame(facts.Image, later);
        Assert.Same(first, PartitionCensus.Of(later, facts.Configs));
        (MetadataImage, HealthFacts)[] changes =
        [
            (later with { Cluster = MetadataImage.Empty.Cluster }, facts), (Replay(later, Setting("a", "b")), facts),
            (later, FactsOf(cluster)),
        ];
        Assert.All(changes, change => Assert.NotSame(
            PartitionCensus.Of(later, facts.Configs), PartitionCensus.Of(change.Item1, change.Item2.Configs)));
    }

    private static IEnumerable<HealthFacts> BadStates(ManualCluster cluster)
    {
        HealthFacts good = FactsOf(cluster);
        QuorumReplicaData[] voters = [new(0, "", 9, 0, 60_000, 60_000), new(4, "", 1, 8, 1, 1)];
        yield return good with { Reach = new(1, [0], null, [1], [new(0, 0, "does not respond")]) };
        yield return good with { Quorum = new(0, 1, 9, voters, []), Silent = [2], WrongClocks = [new(2, 900_000, 1)] };
        yield return good with { Image = Replay(good.Image, Setting(Validation, "payload")), NotValidating = [2] };
        yield return good with { Image = Replay(good.Image, LossMark.Record(default).Record) };
        foreach (NodeSample sample in BadSamples())
        {
            yield return good with { Samples = [sample] };
        }

        cluster.Call<WriteTxnMarkersResponse>(RestoreRequests.Begin(
            "test", new() { Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }] }));
        cluster.Advance(2500);
        foreach (int broker in new[] { 1, 2, 3 })
        {
            cluster.Fence(broker);
            yield return FactsOf(cluster) with { Image = cluster.Nodes[0].Image };
        }
    }

    private static IEnumerable<NodeSample> BadSamples()
    {
        NodeSample good = new(1, 0, 0, 0, 0, 0, default, default, 0, 0, 0, 0, false, false, 0, null, []);
        DiskState full = new("/full", true, 1000, 1) { IsBelowReserve = true };
        StoreState store = new("s3://b", StoreFault.None, null, 0, null, null);
        ConditionKind[] ofMirrors =
        [
            HealthCodes.MirrorUnreachable, HealthCodes.MirrorStopped, HealthCodes.MirrorBehind,
            HealthCodes.MirrorIncomplete,
        ];
        return
        [
            good with { Disks = [full, new("/a", false, 0, 0), new("/b", true, 1000, 9, Damaged: [new("t-0", "")])] },
            good with { MetadataDisk = full, AcceptsUnsignedTokens = true, Scan = new(Failure: "It fails.") },
            good with { TopicFaults = [new("a", "")] },
            good with { MirrorFaults = [.. ofMirrors.Select(kind => new MirrorFault("m", kind.Code, [], ""))] },
            good with { Store = store with { Strays = [new("t", StrayKind.Unknown)] } },
            .. Enum.GetValues<StoreFault>().Select(fault => good with { Store = store with { Fault = fault } }),
        ];
    }

    private static IEnumerable<ConditionKind> RaisedHealthCodes() =>
        from file in SourceTree.CSharpFiles
        where file.StartsWith("src/", StringComparison.Ordinal)
        from call in SourceTree.Nodes<InvocationExpressionSyntax>(file)
        where call.Expression is MemberAccessExpressionSyntax { Name.Identifier.Text: "Raise" or "Report" }
            or IdentifierNameSyntax { Identifier.Text: "Report" }
        let kind = call.ArgumentList.Arguments.FirstOrDefault()?.Expression as MemberAccessExpressionSyntax
        where $"{kind?.Expression}" == nameof(HealthCodes)
        select (ConditionKind)typeof(HealthCodes).GetField(kind.Name.Identifier.Text)!.GetValue(null)!;

    private static HealthFacts FactsOf(ManualCluster cluster) => new()
    {
        Reach = new(1, [0], 0, [0, 1], []),
        Image = cluster.Nodes[1].Image,
        Configs = new(cluster.Nodes[1].Config.Properties, 1),
        Samples = [],
        Quorum = null,
        Silent = [],
        NotValidating = [],
        WrongClocks = [],
    };

    private static ConfigRecord Setting(string name, string value) =>
        new() { ResourceType = 2, ResourceName = Orders.Name, Name = name, Value = value };

    private static MetadataImage Replay(MetadataImage image, IMetadataRecord record)
    {
        MetadataDelta delta = new(image);
        delta.Replay(record);
        return delta.Apply(image.Provenance, 0);
    }

    private static string[] Scrape(ManualCluster cluster, int node)
    {
        using ManualScraper scraper = new(cluster, node);
        return Parse(scraper.Print());
    }

    private static string[] SeriesOf(HealthFacts facts)
    {
        ArrayBufferWriter<byte> output = new();
        HealthMetrics.Write(new PrometheusText(output), facts);
        return Parse(Encoding.UTF8.GetString(output.WrittenSpan).Split('\n'));
    }

    private static string[] Parse(string[] lines) =>
    [
        .. from line in lines
           where line.StartsWith(Gauge, StringComparison.Ordinal)
           let parts = line.Split('"')
           orderby parts[1]
           select $"{parts[1]} {parts[3]}",
    ];
}
