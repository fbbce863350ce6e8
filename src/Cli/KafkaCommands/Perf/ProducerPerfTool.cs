using System.Diagnostics;
using System.Text;
using KRaftSharp.Cli.Server;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-producer-perf-test</c>.</summary>
internal sealed class ProducerPerfTool : KafkaCommand
{
    private readonly Lock _gate = new();
    private SendStatistics _total = null!;
    private SendStatistics _window = null!;
    private SendStatistics? _steady;
    private long _intervalMs;

    public override string Syntax => $"""
        This tool measures the throughput and latency of a producer.
        {OptionalServerSyntax}
        --topic TOPIC  Required. The topic
        --num-records N  Required. The number of records
        --throughput N  Required. The maximum records per second; -1 for no limit
        --record-size BYTES  Send random letters
        --payload-file FILE  Send random entries of a text file
        --payload-delimiter REGEX  The separator in --payload-file (default: a line break)
        --payload-monotonic  Send 0, 1, 2, ...
        --command-property KEY=VALUE...  Producer properties
        --transactional-id ID  Send in transactions
        --transaction-duration-ms MS  The duration of each transaction (default: 3000)
        --warmup-records N  Also print a summary without the first records
        --reporting-interval MS  The time between progress lines (default: 5000)
        --print-metrics  Print the client's metrics at the end
        --producer-props KEY=VALUE...  Deprecated name of --command-property
        --producer.config FILE  Deprecated name of --command-config
        """;

    public override bool IsArgparse => true;

    protected override int HelpExitCode => Args.Has("help") ? 1 : 0;

    protected override string ConfigOption => Args.Spelling("command-config", "producer.config");

    protected override async Task RunAsync()
    {
        Args.OneOf("record-size", "payload-file", "payload-monotonic");
        foreach (string name in new[] { "num-records", "record-size", "transaction-duration-ms", "reporting-interval" })
        {
            Check(Args.Number<long>(name) is null or > 0, $"--{name} should be greater than zero.");
        }

        (long count, long warmup) = (Args.Number<long>("num-records")!.Value, Args.Number<long>("warmup-records") ?? 0);
        Check(warmup < count, "The value for --warmup-records must be strictly fewer than --num-records.");
        _intervalMs = Args.Number<long>("reporting-interval") ?? 5000;
        ProducerOptions options = ReadOptions();
        Func<long, byte[]> payload = ReadPayload();
        using MetricsTable? metrics = Args.Has("print-metrics") ? new MetricsTable() : null;
        await using KafkaProducer producer = KafkaProducer.Create(options);
        if (warmup > 0)
        {
            Print($"Warmup first {warmup} records. Steady state results will print after the complete test summary.");
        }

        await SendAsync(producer, options.TransactionalId is not null, payload, count, warmup);
        Print(_total.Total("records"));
        Print(_steady is null ? [] : [_steady.Total("steady state records")]);
        Print(metrics?.Lines("producer-metrics", options.ClientId) ?? []);
    }

    private ProducerOptions ReadOptions()
    {
        string pairs = Args.Spelling("command-property", "producer-props");
        Check(
            Args.Has("bootstrap-server", pairs, ConfigOption),
            "At least one of --bootstrap-server, --command-property or --command-config must be specified.");
        Array.ForEach(Args.All(pairs), pair => FailIf(!pair.Contains('='), $"Invalid property: {pair}"));
        Dictionary<string, string> properties = ClientProperties("perf-producer-client", pairs);
        if (Args["transactional-id"] is { } id)
        {
            properties["transactional.id"] = id;
        }
        else if (Args.Has("transaction-duration-ms"))
        {
            properties.TryAdd("transactional.id", $"performance-producer-{StorageRandomUuidCommand.Next()}");
        }

        return Logging(ProducerOptions.FromProperties(properties));
    }

    private Func<long, byte[]> ReadPayload()
    {
        if (Args.Number<int>("record-size") is { } size)
        {
            byte[] letters = new byte[size];
            return _ =>
            {
                Random.Shared.GetItems("ABCDEFGHIJKLMNOPQRSTUVWXYZ"u8, letters.AsSpan());
                return letters;
            };
        }

        if (Args["payload-file"] is not { } file)
        {
            return number => Encoding.UTF8.GetBytes($"{number}");
        }

        Print($"Reading payloads from: {Path.GetFullPath(file)}");
        string text = File.Exists(file) ? File.ReadAllText(file) : "";
        FailIf(text == "", "File does not exist or empty file provided.");
        string[] entries = KafkaText.Pattern(Args["payload-delimiter"] ?? "\r?\n").Split(text);
        byte[][] payloads = [.. entries.SkipLast(entries[^1] == "" ? 1 : 0).Select(one => Encoding.UTF8.GetBytes(one))];
        Print($"Number of records read: {payloads.Length}");
        return _ => payloads[Random.Shared.Next(payloads.Length)];
    }

    private async Task SendAsync(
        KafkaProducer producer, bool isTransactional, Func<long, byte[]> payload, long count, long warmup)
    {
        (string topic, double rate) = (Args["topic"]!, Args.Number<double>("throughput")!.Value);
        long transactionMs = Args.Number<long>("transaction-duration-ms") ?? 3000;
        await (isTransactional ? producer.InitTransactionsAsync() : Task.CompletedTask);
        (_total, _window) = (new SendStatistics(), new SendStatistics());
        Stopwatch transaction = new();
        for (long i = 0; i < count; i++)
        {
            if (isTransactional && !transaction.IsRunning)
            {
                producer.BeginTransaction();
                transaction.Start();
            }

            _steady ??= warmup > 0 && i == warmup ? new SendStatistics() : null;
            (byte[] value, SendStatistics? steady, long sentAt) = (payload(i), _steady, Stopwatch.GetTimestamp());
            try
            {
                await producer.PostAsync(
                    new ProducerRecord { Topic = topic, Value = value },
                    (_, error) => Complete(Stopwatch.GetElapsedTime(sentAt), value.Length, steady, error), Stopping);
            }
            catch (KafkaException error) when (error.Code == ErrorCode.MessageTooLarge)
            {
                Warn(KafkaErrors.WithClass(error));
            }

            if (isTransactional && (i == count - 1 || transaction.ElapsedMilliseconds >= transactionMs))
            {
                await producer.CommitTransactionAsync();
                transaction.Reset();
            }

            if (rate > 0 && ((i + 1) / rate) - _total.Elapsed.TotalSeconds is > 0.002 and double ahead)
            {
                await Task.Delay(TimeSpan.FromSeconds(ahead), Stopping);
            }
        }

        await producer.FlushAsync();
    }

    private void Complete(TimeSpan latency, int bytes, SendStatistics? steady, KafkaException? error)
    {
        lock (_gate)
        {
            if (error is not null)
            {
                Warn(KafkaErrors.WithClass(error));
                return;
            }

            _total.Add(latency, bytes);
            _window.Add(latency, bytes);
            steady?.Add(latency, bytes);
            if (_window.Elapsed.TotalMilliseconds >= _intervalMs)
            {
                Print(_window.Progress);
                _window = new SendStatistics();
            }
        }
    }
}
