using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions accept-loss</c>: lists damage, and gives up the records that no replica has.</summary>
internal sealed class AcceptLossCommand(ClusterOptions options)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly PartitionsArgument _partitions = new(options);
    private readonly Option<bool> _execute = new("--execute") { Description = "Give them up (default: dry run)" };

    public static Command Create(ClusterOptions options)
    {
        AcceptLossCommand accept = new(options);
        Command command = new("accept-loss", "Give up corrupt records that no replica has, so that readers skip them")
        {
            accept._partitions, accept._execute,
        };
        return command.Run(options, accept.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.Admin();
        HashSet<TopicPartition> named = [.. await _partitions.FindAsync(context, admin, cancellation)];
        ILookup<(string Topic, int Broker), int> replicas = (
            from topic in await TopicLookup.FindAsync(
                admin, [.. named.Select(one => one.Topic).Distinct()], cancellation)
            from partition in topic.Partitions
            where named.Contains(new TopicPartition(topic.Name, partition.Index))
            from broker in partition.Replicas
            select (Key: (topic.Name, broker), partition.Index)).ToLookup(one => one.Key, one => one.Index);
        (List<Finding> found, _) = await AskAsync(admin, replicas, executes: false, cancellation);
        if (found.Count > 0 || context.Screen.IsJson || context.Screen.IsTsv)
        {
            context.Screen.Show(new Report("topic", "partition", "node", "first", "last", "reason", "offsets").AddRange(
                found.Select(Cell[] (one) =>
                [
                    one.Topic, one.Range.PartitionIndex, one.Broker, one.Range.FirstOffset, one.Range.EndOffset - 1,
                    one.Reason, one.Range.EndOffset - one.Range.FirstOffset,
                ])));
        }

        if (found.Count == 0 || !context.Value(_execute))
        {
            context.Warn(found.Count == 0
                ? "no corruption is known in these partitions"
                : "nothing was changed: add --execute to give up those of these offsets that no replica has");
            return 0;
        }

        (List<Finding> remaining, List<string> losses) = await AskAsync(admin, replicas, executes: true, cancellation);
        losses.ForEach(context.Warn);
        if (remaining is [var left, ..])
        {
            throw new ToolException(
                $"{left.Topic}-{left.Range.PartitionIndex} is still corrupt on node {left.Broker}: {left.Reason}",
                "remove that cause, and run the command again; further corruption needs a further run");
        }

        context.Warn(losses.Count > 0
            ? "readers now skip them, but the offsets of a lost end are used again; stray logs keep what was left"
            : "the corruption is gone; a copy that has given way is kept as a stray log");
        return 0;
    }

    /// <summary>
    /// Asks one broker after the other, and waits until each has finished. Returns the corrupt ranges that are left,
    /// and a line for each range of offsets that a broker has given up.
    /// </summary>
    private static async Task<(List<Finding> Left, List<string> Losses)> AskAsync(
        KafkaAdmin admin, ILookup<(string Topic, int Broker), int> replicas, bool executes,
        CancellationToken cancellation)
    {
        (List<Finding> found, List<string> losses) = ([], []);
        foreach (IGrouping<(string Topic, int Broker), int> partitions in replicas.OrderBy(one => one.Key.Broker))
        {
            (string topic, int broker) = partitions.Key;
            AcceptLossData request = new() { Topic = topic, Partitions = [.. partitions], Executes = executes };
            AcceptLossResultData? result;
            while ((result = await admin.Logs.AcceptLossAsync(broker, request, cancellation)) is { IsBusy: true })
            {
                request.Executes = false;
                await Task.Delay(PollInterval, cancellation);
            }

            found.AddRange(result?.Ranges.Select(range => new Finding(topic, broker, range))
                ?? throw new ToolException(
                    $"node {broker} cannot list its corrupt records",
                    "it runs Apache Kafka; replace it with a KRaftSharp node"));
            losses.AddRange(result.GivenUp.Select(lost =>
                $"node {broker} gave up offsets {lost.FirstOffset} to {lost.EndOffset - 1} of {topic}-"
                + $"{lost.PartitionIndex} ({Amounts.Of(lost.EndOffset - lost.FirstOffset, "offset")})"));
        }

        return (found, losses);
    }

    private sealed record Finding(string Topic, int Broker, AcceptLossResultData.Damage Range)
    {
        public string Reason => Range.Obstacle.Length > 0 ? Range.Obstacle : "the repair is under way";
    }
}
