using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Resetting;

namespace KRaftSharp.Cli.Groups;

/// <summary>Reads the facts for an offset reset with the admin client.</summary>
internal sealed class ResetFacts(KafkaAdmin admin, CancellationToken cancellation = default) : IResetCluster
{
    private Task<IReadOnlyList<GroupListing>> Groups =>
        field ??= admin.Groups.ListAvailableAsync(cancellation: cancellation);

    public async Task<bool> IsShareAsync(string group) =>
        (await Groups).Any(one => one.Id == group && one.Type == GroupType.Share);

    public async Task<GroupOffsets?> FindGroupAsync(string group)
    {
        bool isShare = await IsShareAsync(group);
        var offsets = await new LagCall(admin.Calls, cancellation).OffsetsAsync(group, isShare);
        return offsets.Count > 0 || (await Groups).Any(one => one.Id == group)
            ? new(
                offsets.Where(one => one.Value.Offset >= 0).ToDictionary(one => one.Key, one => one.Value.Offset),
                offsets.Values.All(one => one.Offset != LagCall.Unreadable))
            { IsShare = isShare }
            : null;
    }

    public async Task<IReadOnlyCollection<string>> ListGroupsAsync() => [.. (await Groups).Select(one => one.Id)];

    public async Task<IReadOnlyDictionary<string, int>> CountPartitionsAsync(IReadOnlyCollection<string> topics) =>
        (await admin.Topics.DescribeAsync(topics, cancellation)).ToDictionary(one => one.Key, one => one.Value switch
        {
            { IsOk: true } => one.Value.Value.Partitions.Count,
            _ when TopicLookup.IsAbsent(one.Value.Error) => 0,
            _ => throw new KafkaException(one.Value.Error, $"topic '{one.Key}': {one.Value.Text}"),
        });

    public async Task<IReadOnlyDictionary<TopicPartition, long>> ListOffsetsAsync(
        IReadOnlyCollection<TopicPartition> partitions, long timestamp) =>
        (await LogOffsets.FindAsync(admin, partitions, OffsetSpec.Raw(timestamp), cancellation)).ToDictionary(
            pair => pair.Key, pair => pair.Value.IsOk
                ? pair.Value.Value.Offset
                : throw new KafkaException(pair.Value.Error, $"partition '{pair.Key}': {pair.Value.Text}"));
}
