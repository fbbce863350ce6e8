using System.Globalization;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>Validates dead letter topics and creates them on demand.</summary>
internal sealed class DeadLetterTopics(
    TopicCreator creator, EffectiveConfigs configs, Func<MetadataImage> image, TimeProvider time)
{
    private const string IsQueue = "errors.deadletterqueue.group.enable";
    private const string MayCreate = "errors.deadletterqueue.auto.create.topics.enable";
    private const string NamePrefix = "errors.deadletterqueue.topic.name.prefix";
    private const string ReservedPrefix = "__";
    private const int MaxAttempts = 5;
    private const long FirstBackoffMs = 1_000;

    public TopicsImage Current => image().Topics;

    public int MaxMessageBytes(string queue) =>
        int.Parse(configs.TopicValue(image().Configs, queue, "max.message.bytes")!, CultureInfo.InvariantCulture);

    /// <summary>Creates the topic if needed and allowed. Returns null if it is usable, otherwise the reason.</summary>
    public async Task<string?> EnsureUsableAsync(string queue) =>
        CheckUsable(queue) ?? await CreateIfMissingAsync(queue);

    private string? CheckUsable(string queue)
    {
        MetadataImage now = image();
        string prefix = configs.BrokerValue(now.Configs, NamePrefix) ?? "";
        if (queue.Length == 0 || queue.StartsWith(ReservedPrefix, StringComparison.Ordinal)
            || !queue.StartsWith(prefix, StringComparison.Ordinal))
        {
            return $"its name must begin with '{prefix}' and not with '{ReservedPrefix}'";
        }

        if (now.Topics.TryGet(queue, out _))
        {
            return IsTrue(configs.TopicValue(now.Configs, queue, IsQueue))
                ? null
                : $"the topic does not set {IsQueue}";
        }

        return IsTrue(configs.BrokerValue(now.Configs, MayCreate))
            ? null
            : "the topic does not exist and automatic creation is disabled";
    }

    private async Task<string?> CreateIfMissingAsync(string queue)
    {
        long backoffMs = FirstBackoffMs;
        string? refusal = null;
        for (int attempt = 0; !image().Topics.TryGet(queue, out _); attempt++)
        {
            if (attempt == MaxAttempts)
            {
                return refusal ?? "the topic could not be created";
            }

            refusal = (await creator.CreateAsync(PeerMessages.NewTopic(
                queue, partitions: -1, replicationFactor: -1, (IsQueue, "true"),
                ("message.timestamp.type", "CreateTime"), ("retention.ms", "-1"), ("retention.bytes", "-1"))))?.Text;
            for (int poll = 0; poll < 10 && !image().Topics.TryGet(queue, out _); poll++)
            {
                await time.DelayAsync(backoffMs / 10);
            }

            backoffMs *= 2;
        }

        return null;
    }

    private static bool IsTrue(string? text) => bool.TryParse(text, out bool value) && value;
}
