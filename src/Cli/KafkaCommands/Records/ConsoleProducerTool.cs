using KRaftSharp.Cli.Input;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-console-producer</c>.</summary>
internal sealed class ConsoleProducerTool : KafkaCommand
{
    private static readonly (string Option, string Key)[] NumberOptions =
    [
        ("timeout", "linger.ms"), ("request-timeout-ms", "request.timeout.ms"), ("message-send-max-retries", "retries"),
        ("retry-backoff-ms", "retry.backoff.ms"), ("socket-buffer-size", "send.buffer.bytes"),
        ("max-memory-bytes", "buffer.memory"), ("batch-size", "batch.size"),
        ("max-partition-memory-bytes", "batch.size"), ("metadata-expiry-ms", "metadata.max.age.ms"),
        ("max-block-ms", "max.block.ms"),
    ];

    public override string Syntax => $"""
        This tool helps to read data from standard input and publish it to Kafka.
        {OptionalServerSyntax}
        --topic TOPIC  Required. The topic
        --command-property KEY=VALUE  A producer property; repeatable
        --reader-property KEY=VALUE  parse.key, key.separator, parse.headers, headers.*, null.marker, ignore.error
        --reader-config FILE  A file of reader properties
        --line-reader CLASS  Only Kafka's LineMessageReader is available
        --sync  Wait for each record, and stop at the first error
        --compression-codec [CODEC]  none, gzip (without a value), snappy, lz4 or zstd
        --request-required-acks ACKS  Set acks
        {NumberOptions.Select(one => $"--{one.Option} N  Set {one.Key}").Joined("\n")}
        --property KEY=VALUE  Deprecated name of --reader-property
        --producer-property KEY=VALUE  Deprecated name of --command-property
        --producer.config FILE  Deprecated name of --command-config
        """;

    public override bool HandlesSignals => true;

    protected override string ConfigOption => Args.Spelling("command-config", "producer.config");

    protected override async Task RunAsync()
    {
        Check(Args.Has("bootstrap-server"), "Error while validating the bootstrap address: use --bootstrap-server");
        FailIf(
            Args["line-reader"] is not (null or "org.apache.kafka.tools.LineMessageReader"),
            $"Cannot load the Java class {Args["line-reader"]}. Only LineMessageReader is built in.");
        LineFormat format = new(ReadProperties("reader-config", Args.Spelling("reader-property", "property")));
        (string topic, bool isSync) = (Args["topic"]!, Args.Has("sync"));
        ProducerOptions options = ReadOptions();
        LineReader lines = new(
            Io.InputStream, (int)Math.Clamp(options.BufferMemory, 1 << 20, 1 << 30), "it exceeds buffer.memory");
        Action<RecordMetadata, KafkaException?> report = (_, error) =>
        {
            if (error is not null)
            {
                Warn($"ERROR Error when sending message to topic {topic} with error: {KafkaErrors.WithClass(error)}");
            }
        };
        await using KafkaProducer producer = KafkaProducer.Create(options);
        while (await NextAsync(lines) is { } line)
        {
            ProducerRecord record = format.Parse(topic, line, lines.Number);
            if (isSync)
            {
                await producer.SendAsync(record, Stopping);
                continue;
            }

            try
            {
                await producer.PostAsync(record, report, Stopping);
            }
            catch (KafkaException error) when (!error.IsFatal)
            {
                report(default, error);
            }
        }

        await producer.FlushAsync(Stopping);
    }

    private ValueTask<ReadOnlyMemory<byte>?> NextAsync(LineReader lines)
    {
        if (Io.IsInputTerminal && Io.IsOutputTerminal)
        {
            Io.Write(">"u8);
        }

        // A read of the standard input cannot be cancelled, so only the wait for it is.
        ValueTask<ReadOnlyMemory<byte>?> read = lines.ReadAsync(Stopping);
        return read.IsCompleted ? read : new(read.AsTask().WaitAsync(Stopping));
    }

    private ProducerOptions ReadOptions()
    {
        var properties = ClientProperties("console-producer", Args.Spelling("command-property", "producer-property"));
        foreach ((string option, string key) in NumberOptions.Where(one => Args.Has(one.Option)))
        {
            properties[key] = $"{Args.Number<long>(option)}";
        }

        // Kafka's tool gives up after 3 retries. This tool starts so fast that a new topic may not have its leader
        // after so few.
        properties.TryAdd("retries", "10");
        if (Args["request-required-acks"] is { } acks)
        {
            properties["acks"] = acks;
        }

        if (Args["compression-codec"] is { } codec)
        {
            properties["compression.type"] = codec == "" ? "gzip" : codec;
        }

        FailIf(properties.ContainsKey("transactional.id"), "The console producer cannot use a transactional.id.");
        return Logging(ProducerOptions.FromProperties(properties));
    }
}
