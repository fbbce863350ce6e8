using System.Diagnostics;
using KRaftSharp.Cli.Records;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The shared parts of the two console consumers: formatting, limits and the final count.</summary>
internal abstract class ConsoleReader : KafkaCommand
{
    protected const string ReaderSyntax = $"""
        {ServerSyntax}
        --topic TOPIC  The topic
        --group ID  The group
        --max-messages N  Stop after this number of records
        --timeout-ms MS  Stop after this time without a record
        --command-property KEY=VALUE  A consumer property; repeatable
        --formatter CLASS  A formatter of org.apache.kafka.tools.consumer
        --formatter-property KEY=VALUE  print.key, print.timestamp, print.offset, key.separator, null.literal, ...
        --formatter-config FILE  A file of formatter properties
        --key-deserializer CLASS  One of Kafka's deserializers, for keys
        --value-deserializer CLASS  One of Kafka's deserializers, for values
        --enable-systest-events  Print shutdown_complete at the end
        --property KEY=VALUE  Deprecated name of --formatter-property
        --consumer-property KEY=VALUE  Deprecated name of --command-property
        """;

    private const int FlushBytes = 64 * 1024;

    private readonly PooledBytes _output = new();
    private readonly PooledBytes _line = new();
    private readonly Stopwatch _idle = new();
    private MessageFormatter _formatter = null!;
    private long _count;
    private long _timeoutMs;

    public override bool HandlesSignals => true;

    /// <summary>The number of records that can still be printed.</summary>
    protected long Remaining { get; private set; }

    protected TimeSpan PollTime =>
        TimeSpan.FromMilliseconds(Math.Clamp(_timeoutMs - _idle.ElapsedMilliseconds, 10, 500));

    protected Dictionary<string, string> ConsumerProperties(string clientId)
    {
        var properties = ClientProperties(clientId, Args.Spelling("command-property", "consumer-property"));
        if (Args["group"] is { } group && !properties.TryAdd("group.id", group))
        {
            Check(
                properties["group.id"] == group,
                "The group ids provided in different places (directly using '--group', via '--command-property', or "
                + $"via '--command-config') do not match. Detected group ids: '{group}', '{properties["group.id"]}'");
        }

        return properties;
    }

    protected async Task ReadAsync(Dictionary<string, string> client, Func<Task> read)
    {
        var properties = ReadProperties("formatter-config", Args.Spelling("formatter-property", "property"));
        foreach (string part in new[] { "key", "value" }.Where(part => Args.Has($"{part}-deserializer")))
        {
            properties[$"{part}.deserializer"] = Args[$"{part}-deserializer"]!;
        }

        _formatter = new MessageFormatter(Args["formatter"], properties);
        Remaining = Args.Number<int>("max-messages") is not -1 and int max ? max : long.MaxValue;
        _timeoutMs = Args.Number<long>("timeout-ms") is >= 0 and long timeout ? timeout : long.MaxValue;
        try
        {
            _idle.Start();
            await AutoCreateAsync(client);
            await read();
        }
        catch (KafkaException error)
        {
            // Kafka's tool exits with 0 here.
            Warn($"ERROR Error processing message, terminating consumer process: {KafkaErrors.WithClass(error)}");
        }
        finally
        {
            _output.Dispose();
            _line.Dispose();
            Warn($"Processed a total of {_count} messages");
            PrintIf(Args.Has("enable-systest-events"), "shutdown_complete");
        }
    }

    /// <summary>Formats a record. Returns false if it cannot be decoded and the options allow to continue.</summary>
    protected bool Append(in PrintedRecord record, TimestampType timestampType)
    {
        (_count, Remaining) = (_count + 1, Remaining - 1);
        _line.Clear();
        try
        {
            _formatter.Write(_line, record, timestampType);
        }
        catch (FormatException error) when (Args.Has("skip-message-on-error", "reject-message-on-error"))
        {
            Warn($"ERROR Error processing message, skipping this message: {error.Message}");
            return false;
        }

        _output.Write(_line.WrittenSpan);
        if (_output.Length >= FlushBytes)
        {
            Flush();
        }

        return true;
    }

    protected void Flush()
    {
        Io.Write(_output.WrittenSpan);
        _output.Clear();
    }

    protected void CheckTimeout(bool isActive)
    {
        if (isActive)
        {
            _idle.Restart();
        }
        else if (_idle.ElapsedMilliseconds >= _timeoutMs)
        {
            throw new KafkaException(ErrorCode.RequestTimedOut, $"No record arrived for {_timeoutMs} ms.");
        }
    }

    // Kafka's consumers have the broker create a missing topic. Our consumers do not, so the tool asks for it here.
    private async Task AutoCreateAsync(Dictionary<string, string> client)
    {
        const string Key = "allow.auto.create.topics";
        if (Args["topic"] is { } topic && (!client.ContainsKey(Key) || client.IsTrue(Key)))
        {
            await using KafkaAdmin admin = KafkaAdmin.Create(Logging(AdminOptions.FromProperties(client)) with
            {
                ApiTimeout = TimeSpan.FromMilliseconds(Math.Clamp(_timeoutMs, 1, int.MaxValue)),
            });
            await admin.Topics.AutoCreateAsync(topic, Stopping);
            _idle.Restart();
        }
    }
}
