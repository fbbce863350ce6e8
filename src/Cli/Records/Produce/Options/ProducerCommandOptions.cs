using System.CommandLine;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The command-line options of the producer.</summary>
internal sealed class ProducerCommandOptions
{
    private readonly Option<string> _acks = new("--acks")
    {
        Description = "Required acknowledgements: all, 1 or 0",
        DefaultValueFactory = _ => "all",
    };

    private readonly Option<string> _compression = new("--compression", "-z")
    {
        Description = "none, gzip, snappy, lz4 or zstd",
        DefaultValueFactory = _ => "none",
    };

    private readonly Option<int> _linger = new("--linger-ms")
    {
        Description = "Time in milliseconds that a batch waits for more records",
        CustomParser = UnitOption.Parse,
        DefaultValueFactory = _ => 5,
    };

    private readonly Option<int> _batch = new("--batch-size")
    {
        Description = "Maximum batch size in bytes, or with a unit such as 1MiB",
        CustomParser = UnitOption.Parse,
        DefaultValueFactory = _ => 64 * 1024,
    };

    private readonly Option<bool> _notIdempotent = new("--no-idempotence")
    {
        Description = "Disable idempotence; retries may write duplicates",
    };

    public ProducerCommandOptions()
    {
        _acks.CompletionSources.Add("all", "1", "0");
        _compression.CompletionSources.Add("none", "gzip", "snappy", "lz4", "zstd");
    }

    public void AddTo(Command command)
    {
        command.Add(_acks);
        command.Add(_compression);
        command.Add(_linger);
        command.Add(_batch);
        command.Add(_notIdempotent);
    }

    public bool HasBatchSize(ToolContext context) =>
        context.IsGiven(_batch) || context.Properties.ContainsKey("batch.size");

    /// <summary>Combines the command line with <c>--command-config</c>.</summary>
    /// <param name="transaction">The option for the transactional id; null if the command has no transactions.</param>
    public ProducerOptions Connect(ToolContext context, Option<string?>? transaction = null)
    {
        Usage.RejectIf(
            context.Value(_acks) is not ("all" or "-1" or "1" or "0"),
            $"--acks must be all, 1 or 0, not '{context.Value(_acks)}'");
        if (!PayloadCodecs.TryParseName(context.Value(_compression), out CompressionCodec codec))
        {
            throw new ArgumentException("--compression must be none, gzip, snappy, lz4 or zstd");
        }

        ClientConfig config = transaction is null
            ? context.Config().Ignore("in this command", "transactional.id")
            : context.Config().Bind("transactional.id", transaction);
        config.Bind("acks", _acks).Bind("linger.ms", _linger).Bind("batch.size", _batch);
        if (context.IsGiven(_compression))
        {
            config["compression.type"] = codec.ToString().ToLowerInvariant();
        }

        if (context.Value(_notIdempotent) || context.Value(_acks) is "1" or "0")
        {
            config["enable.idempotence"] = "false";
        }

        if (context.HasTimeout || config["max.block.ms"] is null)
        {
            config["max.block.ms"] = config[ClientConfig.TimeoutKey];
        }

        config[ClientConfig.TimeoutKey] = null;
        ProducerOptions options = config.Build(ProducerOptions.FromProperties);
        // Without --timeout-ms, records keep Kafka's delivery timeout, which outlasts the failure of a leader.
        return options with
        {
            ApiTimeout = options.MaxBlock,
            RequestTimeout = context.HasTimeout && options.MaxBlock < options.RequestTimeout
                ? options.MaxBlock
                : options.RequestTimeout,
            DeliveryTimeout = context.HasTimeout
                ? TimeSpan.FromMilliseconds(
                    Math.Min((options.MaxBlock + options.Linger).TotalMilliseconds, int.MaxValue))
                : options.DeliveryTimeout,
        };
    }
}
