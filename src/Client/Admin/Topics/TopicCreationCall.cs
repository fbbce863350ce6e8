using System.Globalization;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Creates topics. A broker before Kafka 2.4 neither applies its default counts (KIP-464) nor reports the
/// counts (KIP-525), so this call does both for it.</summary>
internal sealed class TopicCreationCall(AdminCalls calls, bool validateOnly)
{
    private const string PartitionsKey = "num.partitions";
    private const string ReplicasKey = "default.replication.factor";
    private const short FirstWithDefaults = 4;

    public async Task<IReadOnlyDictionary<string, Outcome<CreatedTopic>>> RunAsync(
        Dictionary<string, NewTopic> wanted, CancellationToken cancellation)
    {
        var results = await SendAsync(wanted, cancellation).NoContext();
        if (!wanted.Values.Any(NeedsDefaults) || results.Values.Any(one => one.Error != ErrorCode.UnsupportedVersion))
        {
            return results;
        }

        try
        {
            return await SendAsync(await WithDefaultsAsync(wanted, cancellation).NoContext(), cancellation).NoContext();
        }
        catch (KafkaException error)
        {
            return wanted.Keys.ToDictionary(name => name, _ => Outcome.Failed<CreatedTopic>(
                ErrorCode.UnsupportedVersion, "give the partition count and the replication factor: defaults need "
                    + $"Kafka 2.4, and reading them from the broker failed ({error.Message})"));
        }
    }

    private static bool NeedsDefaults(NewTopic topic) =>
        topic.Assignments is null && (topic.Partitions == -1 || topic.ReplicationFactor == -1);

    private static CreatedTopic Created(CreateTopicsResponse.CreatableTopicResult result, NewTopic? wanted) =>
        (result.NumPartitions, wanted) switch
        {
            (-1, { Assignments: [var first, ..] all }) =>
                new(result.Name, result.TopicId, all.Count, (short)first.Count),
            (-1, { } topic) => new(result.Name, result.TopicId, topic.Partitions, topic.ReplicationFactor),
            _ => new(result.Name, result.TopicId, result.NumPartitions, result.ReplicationFactor),
        };

    private async Task<Dictionary<string, NewTopic>> WithDefaultsAsync(
        Dictionary<string, NewTopic> wanted, CancellationToken cancellation)
    {
        int broker = (await calls.BrokerIdsAsync(cancellation).NoContext()).DefaultIfEmpty().Min();
        var configs =
            await new ConfigAdmin(calls).DescribeAsync(ConfigResource.Broker(broker), cancellation).NoContext();
        return wanted.Values.ToDictionary(topic => topic.Name, topic => topic with
        {
            Partitions = topic.Partitions == -1 ? Read(PartitionsKey) : topic.Partitions,
            ReplicationFactor = topic.ReplicationFactor == -1 ? (short)Read(ReplicasKey) : topic.ReplicationFactor,
        });

        int Read(string key) => int.TryParse(
            configs.FirstOrDefault(config => config.Name == key)?.Value, CultureInfo.InvariantCulture, out int value)
            ? value
            : throw new KafkaException(ErrorCode.InvalidConfig, $"it does not report {key}");
    }

    private Task<IReadOnlyDictionary<string, Outcome<CreatedTopic>>> SendAsync(
        Dictionary<string, NewTopic> wanted, CancellationToken cancellation) => calls.EachAsync(
            wanted.Keys,
            new ItemCall<string, CreatedTopic, CreateTopicsResponse>(
                new AnyRoute<string>(),
                names => new CreateTopicsRequest
                {
                    TimeoutMs = calls.TimeoutMs,
                    ValidateOnly = validateOnly,
                    Topics = [.. names.Select(name => TopicRequests.Creatable(wanted[name]))],
                },
                (response, _) => response.Topics.Select(topic => (topic.Name, Outcome.Of(
                    topic.ErrorCode, topic.ErrorMessage, Created(topic, wanted.GetValueOrDefault(topic.Name))))))
            {
                Versions = wanted.Values.Any(NeedsDefaults) ? new(FirstWithDefaults, short.MaxValue) : VersionRange.All,
            },
            cancellation);
}
