using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Activity;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Tests.Unit.Broker.Apis;

namespace KRaftSharp.Tests.Unit.Broker.Watching;

/// <summary>Each administrative change is told once, by the broker that was asked, with its author.</summary>
public sealed class ChangeEventTests
{
    private const string Job = "deploy-job";

    private readonly SecuredCluster _secured = new();

    private ManualCluster Cluster => _secured.Cluster;

    [Fact]
    public void Topic_ThroughItsLife_HasOneEventForEachChange()
    {
        ManualConnection job = Cluster.As(Job, node: 2);
        job.Call(Creation("t", validates: true));
        Uuid id = ((CreateTopicsResponse)job.Call(Creation("t"))).Topics[0].TopicId;
        job.Call(Creation("t"));
        job.Call(Alteration(2, "t", ("retention.ms", "5"), ("segment.ms", "1000000"), ("cleanup.policy", null)));
        job.Call(new CreatePartitionsRequest
        {
            Topics = [new() { Name = "t", Count = 3, Assignments = null }],
            TimeoutMs = 5000,
        });
        job.Call(new DeleteTopicsRequest { Topics = [new() { TopicId = id }], TimeoutMs = 5000 });

        Assert.Equal(
            [
                "topic t: created with 2 partitions and replication factor 1",
                "topic t: began with segment.ms=1000000",
                "topic t: refused to create it with 2 partitions and replication factor 1: "
                    + "TOPIC_ALREADY_EXISTS: Topic 't' already exists",
                "topic t: changed retention.ms from 604800000 (the default) to 5",
                "topic t: raised the partitions from 2 to 3",
                "topic t: deleted",
            ],
            Cluster.LinesOf(Job));
        Assert.Contains(
            "topic t: deleted [client 'deploy-job' of User:ANONYMOUS at 127.0.0.1]", _secured.Logs.Messages);
    }

    [Fact]
    public void Config_WithAnEmptyDefault_ShowsItInQuotes()
    {
        Cluster.As(Job).Call(Alteration(2, Orders.Name, ("leader.replication.throttled.replicas", "*")));

        Assert.EndsWith("from '' (the default) to *", Assert.Single(Cluster.LinesOf(Job)));
    }

    [Fact]
    public void Records_OneOfTwoPartitionsIsRefused_GiveTwoEvents()
    {
        Cluster.Connect().Produce().Await();
        DeleteRecordsRequest.DeleteRecordsTopic topic = new()
        {
            Name = Orders.Name,
            Partitions = [new() { PartitionIndex = 0, Offset = 1 }, new() { PartitionIndex = 9, Offset = -1 }],
        };

        Cluster.As(Job).Call(new DeleteRecordsRequest { Topics = [topic], TimeoutMs = 5000 });

        Assert.Collection(
            Cluster.LinesOf(Job),
            line => Assert.Equal("topic orders: deleted the records of partition 0 before offset 1", line),
            line => Assert.StartsWith(
                "topic orders: refused to delete the records of partition 9 up to its end: UNK", line));
    }

    [Theory]
    [InlineData(4, "1", "listener.name.plaintext.ssl.key.password", " from the default to [hidden]")]
    [InlineData(4, "1", "ssl.key.pasword", "")]
    [InlineData(4, "", "sasl.jaas.config", " from the default to [hidden]")]
    [InlineData(2, Orders.Name, "password", ": INVALID_CONFIG")]
    public void Config_MayBeASecret_IsHidden(sbyte type, string resource, string key, string rest)
    {
        Cluster.As(Job).Call(Alteration(type, resource, (key, "hunter2")));

        Assert.Contains(key + rest, Assert.Single(Cluster.LinesOf(Job)));
        Assert.DoesNotContain(_secured.Logs.Messages, line => line.Contains("hunter2", StringComparison.Ordinal));
    }

    [Fact]
    public void Config_IsRefusedInACheck_IsToldWithItsTopicAndItsRight()
    {
        IncrementalAlterConfigsRequest check = Alteration(2, Orders.Name, ("retention.ms", "soon"));
        check.ValidateOnly = true;

        Cluster.As(Job).Call(check);

        Assert.True(Assert.Single(Cluster.Events(), one => one.Client == Job)
            is { Topic: Orders.Name, ShowsConfigs: true, Error: "INVALID_CONFIG" });
    }

    [Fact]
    public void Offsets_SetByAClientThatMayBeAConsumer_AreToldAFewTimesAndThenCounted()
    {
        ManualConnection job = Cluster.As(Job, Cluster.Coordinator("g"));
        for (int offset = 0; offset < 100; offset++)
        {
            OffsetCommitRequest commit = new() { GroupId = "g" };
            commit.Topics.Add(new() { Name = Orders.Name, Partitions = [new() { CommittedOffset = offset }] });
            job.Send<OffsetCommitResponse>(commit, 9).Await();
        }

        Assert.Equal(5, Cluster.LinesOf(Job).Count);
    }

    [Fact]
    public void Offsets_Reset_AreToldWithTheOldOnes()
    {
        ManualConnection job = Cluster.As(Job, Cluster.Coordinator("g"));
        foreach (long offset in (long[])[7, 3])
        {
            OffsetCommitRequest reset = new() { GroupId = "g", UnknownTags = OwnMessages.OffsetReset.ToFields(true) };
            reset.Topics.Add(new() { Name = Orders.Name, Partitions = [new() { CommittedOffset = offset }] });
            job.Send<OffsetCommitResponse>(reset, 9).Await();
        }

        Assert.EndsWith("orders-0 to 3: the old offsets by partition were 0=7", Cluster.LinesOf(Job)[^1]);
    }

    [Fact]
    public void User_IsRemovedAgainAndAgain_IsToldOnlyWithWhatWent()
    {
        ManualConnection job = Cluster.As(Job);
        job.Call(new AlterUserScramCredentialsRequest
        {
            Upsertions =
            [
                new()
                {
                    Name = "bob", Mechanism = 1, Iterations = 4096, Salt = new byte[16], SaltedPassword = new byte[32],
                },
            ],
        });

        Array.ForEach(
            [true, false, false], isDry => job.Call(OwnRequests.UserRemoval(new() { User = "bob", IsDryRun = isDry })));

        Assert.Equal(
            ["user bob: set the password for SCRAM-SHA-256", "user bob: removed the password for SCRAM-SHA-256"],
            Cluster.LinesOf(Job));
    }

    [Fact]
    public void Deletion_WithoutTheRight_NamesUserAndRight()
    {
        _secured.Allow(AclOperation.Describe, AclResourceType.Group, "g");

        Cluster.As(Job, user: SecuredCluster.Alice).Call(new DeleteGroupsRequest { GroupsNames = ["g"] });

        NodeEvent refusal = Assert.Single(Cluster.Events(EventKinds.Refusal), one => one.Client == Job);
        Assert.Equal(
            "group g: refused to delete it: GROUP_AUTHORIZATION_FAILED: The user lacks DELETE on the group "
            + "[client 'deploy-job' of User:alice at 127.0.0.1]",
            refusal.Line());
    }

    [Fact]
    public void AclsQuotasAndOffsets_Changed_AreTold()
    {
        _secured.Allow(AclOperation.Read, AclResourceType.Topic, Orders.Name);
        _secured.Revoke(AclOperation.Read, Orders.Name);
        Cluster.As("test").Call(new AlterClientQuotasRequest
        {
            Entries =
            [
                new()
                {
                    Entity = [new() { EntityType = "user", EntityName = "bob" }],
                    Ops = [new() { Key = "producer_byte_rate", Value = 1024 }],
                },
            ],
        });
        OffsetCommitRequest reset = new() { GroupId = "g", UnknownTags = OwnMessages.OffsetReset.ToFields(true) };
        reset.Topics.Add(new() { Name = Orders.Name, Partitions = [new() { CommittedOffset = 7 }] });
        Cluster.Connect(Cluster.Coordinator("g")).Send<OffsetCommitResponse>(reset, 9).Await();

        Assert.Equal(
            [
                "ACLs of topic orders: added ALLOW READ for User:alice",
                "ACLs of topic orders: removed ALLOW READ for User:alice",
                "quota user=bob: changed producer_byte_rate from none to 1024",
                "group g: reset the offsets of orders-0 to 7",
            ],
            Cluster.LinesOf("test").Where(line => !line.StartsWith("topic", StringComparison.Ordinal)));
    }

    [Fact]
    public void Topic_CreatedByATypo_NamesTheClient()
    {
        Cluster.As("checkout").Call(new MetadataRequest { Topics = [new() { Name = "ordres" }] });
        Cluster.Advance(600);

        Assert.Matches(
            "^topic ordres: created .*auto.create.topics.enable", Assert.Single(Cluster.LinesOf("checkout")));
    }

    [Fact]
    public void Client_WithALineBreakAndANodesName_ForgesNoLineAndIsTold()
    {
        Cluster.As("a\nINFO b").Call(Creation("t"));
        Cluster.As("node-1", user: SecuredCluster.Alice).Call(Creation("u"));

        Assert.DoesNotContain(_secured.Logs.Messages, line => line.Contains("\nINFO", StringComparison.Ordinal));
        Assert.NotEmpty(Cluster.LinesOf("a\nINFO b"));
        Assert.StartsWith("topic u: refused", Assert.Single(Cluster.LinesOf("node-1")));
    }

    [Fact]
    public void Records_DeletedAgainAndAgain_AreToldAtFirstAndForEachClient()
    {
        DeleteRecordsRequest purge = new() { Topics = [new() { Name = Orders.Name, Partitions = [new()] }] };
        for (int i = 0; i < 20; i++)
        {
            Cluster.As("streams").Call(purge);
        }

        Cluster.As(Job).Call(purge);

        Assert.Equal((5, 1), (Cluster.LinesOf("streams").Count, Cluster.LinesOf(Job).Count));
    }

    [Fact]
    public void Routine_OfManyClients_BecomesCountsAndDisplacesNoChange()
    {
        ManualTime time = new();
        EventLog log = EventLog.Detached(time);
        EventPace pace = new(perPeriod: 2, maxKeys: 5000) { MayBeRoutine = true };
        NodeEvent purge = NodeEvent.OfTopic(EventKinds.Change, "t", "purged");
        log.Add(purge with { What = "deleted" });
        for (int i = 1; i <= 10; i++)
        {
            log.Add(purge, pace, "streams");
            time.Advance(12_000);
            log.Tick();
        }

        Assert.Contains(log.Read(EventKinds.Change).Events, one => one.What.Contains("only counted"));
        for (int i = 0; i < 2100; i++)
        {
            log.Add(purge, pace, $"client {i}");
        }

        Assert.Equal([3, 5], log.Read(EventKinds.Routine).Events.Select(one => one.Count));
        Assert.Equal("deleted", log.Read(EventKinds.Change).Events[0].What);
    }

    [Fact]
    public void Refusal_ForAMissingPermission_ShowsItsUserOnlyWhatItHasSent()
    {
        Uuid id = _secured.CreateTopic("classified");
        ManualConnection job = Cluster.As(Job, user: SecuredCluster.Alice);
        job.Call(Alteration(2, Orders.Name, ("retention.ms", "5")));
        job.Call(new MetadataRequest { Topics = [new() { Name = Orders.Name }] });
        job.Call(new FindCoordinatorRequest { CoordinatorKeys = ["g"] });
        job.Call(new FindCoordinatorRequest { KeyType = 1, CoordinatorKeys = ["x"] });
        job.Call(new DeleteTopicsRequest { Topics = [new() { TopicId = id }], TimeoutMs = 5000 });
        job.Call(new MetadataRequest { Topics = [new() { Name = null, TopicId = id }] });

        Assert.Equal(
            [
                "topic orders: refused IncrementalAlterConfigs", "topic orders: refused Metadata",
                "group g: refused FindCoordinator", "transactional id x: refused FindCoordinator",
            ],
            SeenBy(SecuredCluster.Alice));
        Assert.Empty(SeenBy("User:bob"));

        IEnumerable<string> SeenBy(string user) => Cluster.Events()
            .Select(new ActivityReader(user, (_, _, _) => false).View).OfType<NodeEvent>()
            .Select(one => $"{one.Subject}: {one.What}");
    }

    private static CreateTopicsRequest Creation(string name, bool validates = false) => new()
    {
        Topics =
        [
            new()
            {
                Name = name,
                NumPartitions = 2,
                ReplicationFactor = 1,
                Configs = [new() { Name = "segment.ms", Value = "1000000" }],
            },
        ],
        ValidateOnly = validates,
    };

    [Theory]
    [InlineData("balancer", false, EventKinds.Change)]
    [InlineData("balancer", true, EventKinds.Balance)]
    [InlineData(Job, true, EventKinds.Change)]
    public void Throttle_OfARunningBalancer_IsAStepThatOnlyANarrowQueryLists(string client, bool isRunning, string kind)
    {
        ManualConnection job = Cluster.As(client);
        job.Call(Creation("t"));
        job.Call(Alteration(4, "", ("kraftsharp.balance.run|client|balancer", isRunning ? "" : null)));

        job.Call(Alteration(2, "t", ("leader.replication.throttled.replicas", "0:1"), ("retention.ms", "5")));

        NodeEvent throttle = Cluster.Events().Single(one => one.What.Contains("throttled"));
        Assert.Equal(kind, throttle.Kind);
        Assert.Equal(EventKinds.Change, Cluster.Events().Single(one => one.What.Contains("retention")).Kind);
        Assert.Equal(kind == EventKinds.Change, new ActivityQuery().Matches(throttle));
        Assert.True(new ActivityQuery(Topic: "t").Matches(throttle));
    }

    private static IncrementalAlterConfigsRequest Alteration(
        sbyte type, string resource, params (string Key, string? Value)[] configs) => new()
        {
            Resources =
            [
                new()
                {
                    ResourceType = type,
                    ResourceName = resource,
                    Configs =
                    [
                        .. configs.Select(one => new IncrementalAlterConfigsRequest.AlterableConfig
                        {
                            Name = one.Key,
                            Value = one.Value,
                            ConfigOperation = (sbyte)(one.Value is null ? 1 : 0),
                        }),
                    ],
                },
            ],
        };
}
