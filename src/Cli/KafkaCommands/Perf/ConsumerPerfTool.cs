using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-consumer-perf-test</c>.</summary>
internal sealed class ConsumerPerfTool : KafkaCommand, IRebalanceListener
{
    private readonly Stopwatch _joining = new();
    private readonly Stopwatch _running = new();
    private long _records;
    private long _bytes;

    public override string Syntax => $"""
        This tool is used to verify the consumer performance.
        {ServerSyntax}
        --topic TOPIC  The topic
        --include REGEX  Read all matching topics
        --num-records N  The number of records
        --group ID  The group (default: a new one)
        --from-latest  Start at the end if the group has no offset
        --fetch-size BYTES  Set max.partition.fetch.bytes
        --socket-buffer-size BYTES  Set receive.buffer.bytes
        --command-property KEY=VALUE  A consumer property; repeatable
        --timeout [MS]  Stop after this time without a record (default: 10000)
        --show-detailed-stats  Print a line for each interval instead of a summary
        --reporting-interval MS  The interval (default: 5000)
        --date-format FORMAT  The format of times (default: yyyy-MM-dd HH:mm:ss:SSS)
        --hide-header  Do not print the column names
        --print-metrics  Print the client's metrics at the end
        --messages N  Deprecated name of --num-records
        --consumer.config FILE  Deprecated name of --command-config
        """;

    protected override string ConfigOption => Args.Spelling("command-config", "consumer.config");

    private Sample Current => new(_records, _bytes, _running.ElapsedMilliseconds, _joining.ElapsedMilliseconds);

    private string Now => DateTimeOffset.Now.ToString(
        (Args["date-format"] ?? "yyyy-MM-dd HH:mm:ss:SSS").Replace('S', 'f').Replace('X', 'z').Replace('E', 'd'),
        CultureInfo.InvariantCulture);

    public ValueTask OnAssignedAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions)
    {
        _joining.Stop();
        return ValueTask.CompletedTask;
    }

    public ValueTask OnRevokedAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions)
    {
        _joining.Start();
        return ValueTask.CompletedTask;
    }

    protected override async Task RunAsync()
    {
        Args.OneOf("topic", "include");
        long count = Args.Number<long>(Args.OneOf("messages", "num-records"))!.Value;
        long intervalMs = Args.Number<long>("reporting-interval") ?? 5000;
        Check(intervalMs > 0, "Reporting interval must be greater than 0.");
        bool isDetailed = Args.Has("show-detailed-stats");
        Dictionary<string, string> properties = ClientProperties("perf-consumer-client", "command-property");
        properties["group.id"] = Args["group"] ?? $"perf-consumer-{Random.Shared.Next(100_000)}";
        properties["receive.buffer.bytes"] = $"{Args.Number<int>("socket-buffer-size") ?? 2 << 20}";
        properties["max.partition.fetch.bytes"] = $"{Args.Number<int>("fetch-size") ?? 1 << 20}";
        properties["auto.offset.reset"] = Args.Has("from-latest") ? "latest" : "earliest";
        properties["check.crcs"] = "false";
        PrintIf(
            !Args.Has("hide-header"),
            $"{(isDetailed ? "time, threadId" : "start.time, end.time")}, data.consumed.in.MB, MB.sec, "
            + "data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec");
        using MetricsTable? metrics = Args.Has("print-metrics") ? new MetricsTable() : null;
        await using KafkaConsumer consumer = KafkaConsumer.Create(Logging(KafkaConsumerDefaults.Read(properties)));
        if (Args["include"] is { } pattern)
        {
            consumer.Subscribe(KafkaText.WholeMatch(pattern), this);
        }
        else
        {
            consumer.Subscribe(Args["topic"]!, this);
        }

        string start = Now;
        await ConsumeAsync(consumer, count, isDetailed ? intervalMs : long.MaxValue);
        PrintIf(!isDetailed, $"{start}, {Now}, {Current.Since(default)}");
        Print(metrics?.Lines("consumer-fetch-manager-metrics", properties["client.id"]) ?? []);
    }

    private async Task ConsumeAsync(KafkaConsumer consumer, long count, long intervalMs)
    {
        long timeoutMs = Args["timeout"] is null or "" ? 10_000 : Args.Number<long>("timeout")!.Value;
        (Sample reported, long lastRecordMs) = (default, 0);
        _running.Start();
        _joining.Start();
        while (_records < count && Current.Ms - lastRecordMs <= timeoutMs)
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromMilliseconds(100), Stopping);
            foreach (PartitionRecords records in fetched.Partitions)
            {
                lastRecordMs = Current.Ms;
                foreach (RecordView record in records)
                {
                    _records++;
                    _bytes += record.Key.Length + record.Value.Length;
                }
            }

            consumer.Loop.Finish(); // the close commits these records too
            if (lastRecordMs - reported.Ms >= intervalMs)
            {
                Print($"{Now}, 0, {Current.Since(reported)}");
                reported = Current;
            }
        }

        if (_records < count)
        {
            Print($"WARNING: Exiting before consuming the expected number of records: timeout ({timeoutMs} ms) "
                + "exceeded. You can use the --timeout option to increase the timeout.");
        }
    }

    private readonly record struct Sample(long Records, long Bytes, long Ms, long JoinMs)
    {
        public string Since(Sample start)
        {
            const double Megabyte = 1 << 20;
            (double records, double size) = (Records - start.Records, (Bytes - start.Bytes) / Megabyte);
            (long ms, long joinMs) = (Math.Max(Ms - start.Ms, 1), JoinMs - start.JoinMs);
            long fetchMs = Math.Max(ms - joinMs, 1);
            return $"{Bytes / Megabyte:F4}, {1000 * size / ms:F4}, {Records}, {1000 * records / ms:F4}, {joinMs}, "
                + $"{fetchMs}, {1000 * size / fetchMs:F4}, {1000 * records / fetchMs:F4}";
        }
    }
}
