using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>Creates a tiered topic and changes it. Once the cluster is healed, it keeps the topic tiered with nothing
/// local, or deleted, because a late request can undo either.</summary>
/// <param name="newest">Returns the newest metadata of any node.</param>
internal sealed class TierAdmin(SimClient client, TieredTopic topic, int[] nodes, Func<MetadataImage?> newest)
{
    private const string Enable = "remote.storage.enable";
    private const string CopyDisable = "remote.log.copy.disable";
    private const string LocalBytes = "local.retention.bytes";
    private const string LocalMs = "local.retention.ms";
    private const int MaxKeptRecords = 200;

    private static readonly (string Key, string Value)[] NothingLocal =
        [(Enable, "true"), (CopyDisable, "false"), (LocalBytes, "0")];

    public bool IsStopping { get; set; }

    /// <summary>The time at which the topic is deleted, if that is before the healing.</summary>
    public int DeleteAtMs { get; init; } = int.MaxValue;

    public bool IsCreated { get; private set; }

    private bool Exists => newest()?.Topics.TryGet(topic.Name, out _) == true;

    public async Task CreateAsync()
    {
        int localBytes = client.Rng.Below(3) * client.Rng.Between(300, 1500);
        CreateTopicsRequest request = PeerMessages.CreateTopics(
        [
            PeerMessages.NewTopic(
                topic.Name, 1, topic.IsUnclean ? 2 : 3, (Enable, "true"), ("remote.log.delete.on.disable", "true"),
                ("internal.segment.bytes", $"{client.Rng.Between(600, 4000)}"), (LocalBytes, $"{localBytes}"),
                ("retention.ms", "-1"), ("retention.bytes", $"{topic.RetentionBytes}"),
                ("unclean.leader.election.enable", $"{topic.IsUnclean}"),
                ("min.insync.replicas", topic.IsUnclean ? "1" : "2")),
        ], TimeSpan.FromSeconds(3));
        while (!Exists)
        {
            await CallAsync(request);
            await client.WaitAsync(50, 100);
        }

        IsCreated = true;
    }

    public async Task RunAsync()
    {
        while (true)
        {
            await client.WaitAsync(200, IsStopping ? 400 : 2500);
            topic.IsDeleted |= !IsStopping && client.World.Scheduler.NowMs >= DeleteAtMs;
            if (topic.IsDeleted && Exists)
            {
                client.Say($"deletes {topic}");
                await CallAsync(new DeleteTopicsRequest { TimeoutMs = 2000, Topics = [new() { Name = topic.Name }] });
            }
            else if (!topic.IsDeleted)
            {
                await (IsStopping ? SettleAsync() : ChangeAsync());
            }
        }
    }

    private Task SettleAsync() =>
        newest()?.Configs.For(ConfigResource.Topic(topic.Name)) is { } configs
        && !NothingLocal.All(one => configs.GetValueOrDefault(one.Key) == one.Value)
            ? AlterAsync(NothingLocal)
            : Task.CompletedTask;

    private Task ChangeAsync() => client.Rng.Below(6) switch
    {
        0 when topic.IsSwitched => AlterAsync((Enable, "false")),
        1 when topic.IsSwitched => AlterAsync((CopyDisable, "true"), (LocalBytes, "-2"), (LocalMs, "-2")),
        < 5 when topic.IsSwitched => AlterAsync(NothingLocal),
        0 when topic.RetentionBytes >= 0 => TrimAsync(),
        1 or 2 => CallAsync(new ElectLeadersRequest
        {
            TimeoutMs = 2000,
            TopicPartitions = [new() { Topic = topic.Name, Partitions = [0] }],
        }),
        3 or 5 when !topic.IsUnclean => MoveAsync(),
        _ => Task.CompletedTask,
    };

    private Task MoveAsync()
    {
        ReplicaMove move = ReplicaMove.Draw(client.Rng, topic.Name, 1, nodes);
        client.Say(move.What);
        return CallAsync(move.Request);
    }

    private Task TrimAsync()
    {
        if (topic.Leader is not var (node, replica))
        {
            return Task.CompletedTask;
        }

        long offset = Math.Max(0, replica.Log.HighWatermark - client.Rng.Below(MaxKeptRecords));
        topic.TrimmedTo = Math.Max(topic.TrimmedTo, offset);
        client.Say($"deletes {topic} below {offset}");
        DeleteRecordsRequest request = new()
        {
            TimeoutMs = 1000,
            Topics = [new() { Name = topic.Name, Partitions = [new() { Offset = offset }] }],
        };
        return client.CallAsync(node, request, DeleteRecordsRequest.HighestVersion);
    }

    private Task AlterAsync(params (string Key, string Value)[] configs)
    {
        client.Say($"sets {string.Join(' ', configs)} of {topic}");
        IncrementalAlterConfigsRequest request = new()
        {
            Resources = [new() { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = topic.Name }],
        };
        foreach ((string key, string value) in configs)
        {
            request.Resources[0].Configs.Add(new() { Name = key, Value = value });
        }

        return CallAsync(request);
    }

    private Task CallAsync(IApiMessage request) =>
        client.CallAsync(nodes[client.Rng.Below(nodes.Length)], request, request.HighestVersion);
}
