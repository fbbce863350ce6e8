using KRaftSharp.Cli.Transactions;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Transactions;
using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-transactions</c> (KIP-664).</summary>
internal sealed class TransactionsTool : KafkaCommand
{
    private const int MinuteMs = 60_000;

    public override string Syntax => $"""
        This tool shows the transactional state of producers, and finds and aborts hanging transactions.
        {ServerSyntax}
        --version,-v  Print the Kafka version
        list  List transactions
        --duration-filter MS  Only transactions that are open for longer
        --transactional-id-pattern REGEX  Only matching ids
        describe  Show one transactional id
        --transactional-id ID  Required. The id
        describe-producers  Show the producers of a partition
        --topic TOPIC  Required. The topic
        --partition N  Required. The partition
        --broker-id ID  The replica to query (default: the leader)
        abort  Abort a hanging transaction
        --topic TOPIC  Required. The topic
        --partition N  Required. The partition
        --start-offset OFFSET  The first offset of the transaction
        --producer-id ID  The producer, instead of --start-offset
        --producer-epoch EPOCH  The epoch of --producer-id
        --coordinator-epoch EPOCH  The coordinator epoch of --producer-id
        find-hanging  Find open transactions that no coordinator tracks
        --broker-id ID  Search the replicas of this broker
        --topic TOPIC  Search this topic
        --partition N  Search this partition of --topic
        --max-transaction-timeout MINUTES  The minimum age (default: 15)
        forceTerminateTransaction  Abort the transaction of an id and fence its producer
        --transactionalId ID  Required. The id
        """;

    public override bool IsArgparse => true;

    protected override int HelpExitCode => 1;

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private TopicPartition Partition => new(Args["topic"]!, Args.Number<int>("partition")!.Value);

    protected override Task RunAsync() => Args.Subcommand switch
    {
        "list" => TryAsync("list transactions", ListAsync()),
        "describe" => TryAsync(
            $"describe transaction state of transactional-id `{Args["transactional-id"]}`",
            DescribeAsync(Args["transactional-id"]!)),
        "describe-producers" => TryAsync(
            $"describe producers for partition {Partition} on "
                + (Args["broker-id"] is { } broker ? $"broker {broker}" : "leader"),
            DescribeProducersAsync()),
        "abort" => TryAsync($"abort transaction on partition {Partition}", AbortAsync()),
        "find-hanging" => TryAsync("describe topics and their producers", FindHangingAsync()),
        _ => TryAsync($"force terminate transactionalId `{Args["transactionalId"]}`", TerminateAsync()),
    };

    private static async Task TryAsync(string goal, Task work)
    {
        try
        {
            await work;
        }
        catch (KafkaException error)
        {
            throw new CommandException($"Failed to {goal}: {KafkaErrors.Explain(error)}");
        }
    }

    private async Task TerminateAsync() =>
        (await Admin.Transactions.FenceAsync([Args["transactionalId"]!])).Values.Single().ThrowIfFailed();

    private async Task ListAsync()
    {
        Print(new TextTable<TransactionListing>(await Admin.Transactions.ListAvailableAsync(new TransactionFilter
        {
            LongerThan = Args.Number<long>("duration-filter") is >= 0 and long ms ? TimeSpan.FromMilliseconds(ms)
                : null,
            IdPattern = Args["transactional-id-pattern"],
        })).Add("TransactionalId", one => one.TransactionalId).Add("Coordinator", one => one.CoordinatorId)
            .Add("ProducerId", one => one.ProducerId).Add("TransactionState", one => one.State).Tabbed);
        ReportGap(await Admin.Transactions.CheckCoordinatorsAsync());
    }

    private async Task DescribeAsync(string id)
    {
        TransactionDescription found = (await Admin.Transactions.DescribeAsync([id]))[id].Value;
        var listed =
            await Admin.Transactions.ListAvailableAsync(new TransactionFilter { ProducerIds = [found.ProducerId] });
        Print(new TextTable<TransactionDescription>([found])
            .Add("CoordinatorId", _ => listed is [var first, ..] ? first.CoordinatorId : null)
            .Add("TransactionalId", _ => id).Add("ProducerId", one => one.ProducerId)
            .Add("ProducerEpoch", one => one.ProducerEpoch).Add("TransactionState", one => one.State)
            .Add("TransactionTimeoutMs", one => one.TimeoutMs)
            .Add("CurrentTransactionStartTimeMs", one => one.StartedAtMs < 0 ? "None" : one.StartedAtMs)
            .Add("TransactionDurationMs", one => one.StartedAtMs < 0 ? "None" : NowMs - one.StartedAtMs)
            .Add("TopicPartitions", one => one.Partitions.Joined()).Tabbed);
    }

    private async Task<IReadOnlyList<ProducerDescription>> ProducersAsync() =>
        (await Admin.Transactions.ProducersAtAsync([Partition], Args.Number<int>("broker-id")))[Partition].Value;

    private async Task DescribeProducersAsync() => Print(new TextTable<ProducerDescription>(await ProducersAsync())
        .Add("ProducerId", one => one.ProducerId).Add("ProducerEpoch", one => one.Epoch)
        .Add("LatestCoordinatorEpoch", one => one.CoordinatorEpoch).Add("LastSequence", one => one.LastSequence)
        .Add("LastTimestamp", one => one.LastTimestampMs)
        .Add("CurrentTransactionStartOffset", x => x.TransactionStartOffset < 0 ? "None" : x.TransactionStartOffset)
        .Tabbed);

    private async Task AbortAsync()
    {
        if (Args.Number<long>("start-offset") is { } offset)
        {
            ProducerDescription producer =
                (await ProducersAsync()).FirstOrDefault(one => offset >= 0 && one.TransactionStartOffset == offset)
                ?? throw new CommandException(
                    $"Could not find any open transactions starting at offset {offset} on partition {Partition}");
            await Admin.Transactions.AbortAsync(new OpenTransaction(Partition, producer).ToAbort());
            return;
        }

        long id = Args.Number<long>("producer-id") ?? throw new CommandException(
            "The transaction to abort must be identified either with --start-offset or with --producer-id, "
            + "--producer-epoch, and --coordinator-epoch");
        Args.Require("producer-epoch", "coordinator-epoch");
        await Admin.Transactions.AbortAsync(new AbortSpec(
            Partition, id, Args.Number<short>("producer-epoch")!.Value,
            Math.Max(Args.Number<int>("coordinator-epoch")!.Value, 0)));
    }

    private async Task FindHangingAsync()
    {
        FailIf(
            !Args.Has("topic", "broker-id"),
            "The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search");
        FailIf(Args.Has("partition") && !Args.Has("topic"), "The --partition argument requires --topic to be provided");
        int? broker = Args.Number<int>("broker-id");
        IReadOnlyList<TopicView> topics = Args["topic"] is { } name
            ? [await Admin.Topics.DescribeAsync(name)]
            : await Admin.Topics.ListAsync(includeInternal: true);
        IEnumerable<TopicPartition> partitions = Args.Has("partition")
            ? [Partition]
            : topics.SelectMany(topic => topic.AllPartitions().Where(
                one => broker is not { } id || topic.Partitions[one.Partition].Replicas.Contains(id)));
        long beforeMs = NowMs - ((Args.Number<int>("max-transaction-timeout") ?? 15L) * MinuteMs);
        var producers = (await Admin.Transactions.ProducersAtAsync(partitions, broker))
            .Select(found => KeyValuePair.Create(found.Key, found.Value.Value));
        Print(new TextTable<OpenTransaction>(
                await new ClientTransactions(Admin, Stopping).FindHangingAsync(producers, beforeMs - 1))
            .Add("Topic", one => one.Partition.Topic).Add("Partition", one => one.Partition.Partition)
            .Add("ProducerId", one => one.Producer.ProducerId).Add("ProducerEpoch", one => one.Producer.Epoch)
            .Add("CoordinatorEpoch", one => one.Producer.CoordinatorEpoch)
            .Add("StartOffset", one => one.Producer.TransactionStartOffset)
            .Add("LastTimestamp", one => one.Producer.LastTimestampMs)
            .Add("Duration(min)", one => (NowMs - one.Producer.LastTimestampMs) / MinuteMs).Tabbed);
    }
}
