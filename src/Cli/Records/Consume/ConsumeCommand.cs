using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary><c>consume</c>: prints the records of topics.</summary>
internal sealed class ConsumeCommand
{
    private readonly Argument<string[]> _topics = ListArgument.Required("topic", "Topic names");

    private readonly Option<int[]> _partitions = new("--partition", "-p")
    {
        Description = "Only this partition of each topic; repeatable",
    };

    private readonly Option<bool> _fromBeginning = new("--from-beginning")
    {
        Description = "Read from the start of the log (default: from the end)",
    };

    private readonly Option<string?> _offset = new("--offset", "-o")
    {
        Description = "Start each partition at an offset, N records before its end (-N), or a time "
            + "(@2026-01-31T10:00Z, @15m)",
    };

    private readonly Option<string?> _since = new("--since")
    {
        Description = $"Start at the first record at or after this time: {TimeText.Examples}",
    };

    private readonly Option<long?> _maxMessages = new("--max-messages", "-n")
    {
        Description = "Stop after this number of records",
    };

    private readonly Option<bool> _untilEnd = new("--until-end", "-e")
    {
        Description = "Stop at the current end offset of each partition",
    };

    private readonly PrintOptions _print = new(
        "json, hex, string, values as JSON from msgpack, avro, json-schema or protobuf, "
        + "or text with %s or %v value, %x value in "
        + "hexadecimal, %k key, %t topic, %p partition, %o offset, %T timestamp, %I readable time, %h headers, "
        + "%H{NAME} one header, %S and %K lengths, %d deliveries, \\n, \\t");

    private readonly Option<string> _isolation = new("--isolation-level")
    {
        Description = "read_uncommitted includes open and aborted transactions",
        DefaultValueFactory = _ => "read_committed",
    };

    private readonly Option<string?> _group = new("--group", "-g")
    {
        Description = "Join this consumer group, continue at its offsets, and commit the printed records",
    };

    private readonly Option<GroupProtocol> _protocol = new("--group-protocol")
    {
        Description = "Group protocol: classic or consumer (KIP-848)",
        HelpName = "classic|consumer",
    };

    private readonly Option<string?> _shareGroup = new("--share-group", "-s")
    {
        Description = "Join this share group, which delivers each record to one member (KIP-932)",
    };

    private readonly ConsumeSchemaOptions _schemas = new();

    public static Command Create(ClusterOptions options)
    {
        ConsumeCommand consume = new();
        Command command = new("consume", "Print the records of topics")
        {
            consume._topics, consume._partitions, consume._fromBeginning, consume._offset, consume._since,
            consume._maxMessages, consume._untilEnd, consume._print.Format, consume._isolation, consume._group,
            consume._protocol, consume._shareGroup, consume._print.KeyFormat, consume._print.Skip,
        };
        consume._schemas.AddTo(command);
        consume._isolation.AcceptOnlyFromAmong("read_committed", "read_uncommitted");
        consume._protocol.CompletionSources.Clear(); // the enum names would be duplicates
        consume._protocol.CompletionSources.Add("classic", "consumer");
        consume._topics.CompleteWith(Completions.Topics(options));
        return options.AddTo(command).Run(options, consume.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        Check(context);
        using RemoteSchemas schemas = new(context, _schemas.Registry, cancellation);
        await using RecordPrinter printer =
            _print.PrinterFor(context, await _schemas.DecoderAsync(context, schemas, _print));
        long maxRecords = context.Value(_maxMessages) ?? long.MaxValue;
        bool hasEnd = context.Value(_untilEnd) || context.IsGiven(_maxMessages);
        try
        {
            if (context.Value(_shareGroup) is { } shareGroup)
            {
                await ShareReading.RunAsync(
                    context, context.Required(_topics), shareGroup, maxRecords, printer, cancellation);
            }
            else
            {
                await ReadAsync(context, maxRecords, printer, cancellation);
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested && !hasEnd)
        {
            // Ctrl+C is the normal way to stop a read without an end. With one, the output is incomplete.
        }

        return 0;
    }

    /// <exception cref="ArgumentException">The options conflict.</exception>
    private void Check(ToolContext context)
    {
        bool hasGroup = context.Value(_group) is not null;
        bool isShared = context.Value(_shareGroup) is not null;
        bool isMember = hasGroup || isShared;
        Usage.RejectIf(hasGroup && isShared, "--group and --share-group cannot be combined");
        Usage.RejectIf(
            isMember && context.Value(_partitions) is { Length: > 0 },
            "--partition cannot be used with a group, because the group assigns the partitions");
        Usage.RejectIf(
            isMember && StartOf(context) is not null,
            $"{(context.IsGiven(_since) ? _since : _offset).Name} cannot be used with a group; use "
            + "'groups reset-offsets'");
        Usage.RejectIf(
            context.IsGiven(_since) && (context.IsGiven(_offset) || context.Value(_fromBeginning)),
            "--since cannot be combined with --offset or --from-beginning");
        Usage.RejectIf(
            isShared && context.Value(_fromBeginning),
            "--from-beginning cannot be used with a share group; set share.auto.offset.reset with 'configs alter'");
        Usage.RejectIf(
            isShared && context.Value(_untilEnd), "--until-end cannot be used with a share group; use --max-messages");
        Usage.RejectIf(
            context.IsGiven(_protocol) && !hasGroup && (isShared || context.Config()["group.id"] is null),
            "--group-protocol requires --group");
        Usage.RejectIf(context.Screen.IsTsv, RecordPrinter.NoTsv);
    }

    /// <summary>Returns the start as <c>--offset</c> takes it, or null.</summary>
    private string? StartOf(ToolContext context) =>
        context.Value(_since) is { } time ? $"@{time}" : context.Value(_offset);

    private ConsumerOptions Configure(ToolContext context)
    {
        ClientConfig config = context.Config().Bind("group.id", _group).Bind("group.protocol", _protocol)
            .Bind("isolation.level", _isolation);
        if (context.IsGiven(_partitions) || StartOf(context) is not null)
        {
            config.Ignore(context.IsGiven(_since) ? "with --since" : "with --partition or --offset", "group.id");
        }

        if (context.Value(_fromBeginning) || StartOf(context) is not null)
        {
            config["auto.offset.reset"] = "earliest";
        }

        config["auto.offset.reset"] ??= "latest";
        if (config["group.id"] is null)
        {
            config.Ignore("without a group", "enable.auto.commit");
        }

        if (context.IsGiven(_protocol))
        {
            config.Ignore("with this --group-protocol", context.Value(_protocol) == GroupProtocol.Classic
                ? ["group.remote.assignor"]
                : ["partition.assignment.strategy", "heartbeat.interval.ms", "session.timeout.ms"]);
        }

        return config.Build(ConsumerOptions.FromProperties) with { ResetsKnownGroups = true };
    }

    private async Task ReadAsync(
        ToolContext context, long maxRecords, RecordPrinter printer, CancellationToken cancellation)
    {
        ConsumerOptions options = Configure(context);
        await using KafkaConsumer consumer = KafkaConsumer.Create(options);
        await using KafkaAdmin admin = context.Admin(warns: false);
        List<TopicPartition> partitions = [];
        foreach (string topic in context.Required(_topics).Distinct())
        {
            partitions.AddRange(PartitionsOf(context, await FindAsync(consumer, admin, topic, cancellation)));
        }

        Dictionary<TopicPartition, long> ends = [];
        if (context.Value(_untilEnd) || context.Value(_offset) is [not '@', ..])
        {
            ends = await TopicLookup.OffsetsAsync(context, admin, partitions, OffsetSpec.Latest, cancellation);
            partitions.RemoveAll(partition => !ends.ContainsKey(partition));
        }

        if (partitions.Count == 0)
        {
            return;
        }

        if (options.GroupId is { } group)
        {
            await NoteCommitsAsync(context, group, partitions, cancellation);
            consumer.Subscribe(context.Required(_topics));
        }
        else
        {
            consumer.Assign(partitions);
            Seek(context, consumer, partitions, ends);
            if (options.OffsetReset == OffsetReset.Latest && context.Value(_untilEnd))
            {
                context.Warn("there is nothing to print from the end to the end; add --from-beginning or --offset");
            }
            else if (options.OffsetReset == OffsetReset.Latest && context.Configuration.CanAsk)
            {
                context.Warn("printing new records until Ctrl+C; --from-beginning adds the old ones");
            }
        }

        await new PartitionReading(context, consumer, printer, context.Value(_untilEnd) ? ends : null).RunAsync(
            admin, maxRecords, options.ApiTimeout, cancellation);
    }

    /// <summary>Tells the user that <c>--from-beginning</c> has no effect where the group has moved on, which would
    /// look like a loss of the older records.</summary>
    private async Task NoteCommitsAsync(
        ToolContext context, string group, List<TopicPartition> partitions, CancellationToken cancellation)
    {
        if (!context.Value(_fromBeginning))
        {
            return;
        }

        try
        {
            await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
            var commits = await side.Groups.ListOffsetsAsync(group, partitions, requireStable: false, cancellation);
            if (partitions.FindAll(one => commits.GetValueOrDefault(one).Offset > 0) is [_, ..] continued)
            {
                context.Warn($"--from-beginning has no effect in {TopicLookup.Name(continued)}, where group '{group}' "
                    + "continues at its committed offsets. To read all records, leave out --group, or run 'kraftsharp "
                    + $"groups reset-offsets {group} --to-earliest --execute' first");
            }
        }
        catch (KafkaException)
        {
            // The consumer meets the same error, and reports it.
        }
    }

    private static async Task<TopicView> FindAsync(
        KafkaConsumer consumer, KafkaAdmin admin, string name, CancellationToken cancellation)
    {
        try
        {
            return await consumer.TopicAsync(name, cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnknownTopicOrPartition)
        {
            throw await TopicLookup.UnknownAsync(admin, name, cancellation);
        }
    }

    private List<TopicPartition> PartitionsOf(ToolContext context, TopicView topic)
    {
        int[] wanted = context.Value(_partitions) is { Length: > 0 } given
            ? given
            : [.. Enumerable.Range(0, topic.Partitions.Count)];
        foreach (int partition in wanted)
        {
            Usage.RejectIf(
                topic.Find(partition) is null,
                $"topic {topic.Name} has partitions 0 to {topic.Partitions.Count - 1}, not {partition}");
        }

        List<TopicPartition> partitions = [.. wanted.Distinct().Select(index => new TopicPartition(topic.Name, index))];
        if (!context.Value(_untilEnd)
            && partitions.FindAll(one => topic.Partitions[one.Partition].LeaderId < 0) is [_, ..] offline)
        {
            context.Warn(
                $"{TopicLookup.Name(offline)} {(offline.Count == 1 ? "has" : "have")} no leader; waiting for one");
        }

        return partitions;
    }

    private void Seek(
        ToolContext context, KafkaConsumer consumer, List<TopicPartition> partitions,
        Dictionary<TopicPartition, long> ends)
    {
        if (StartOf(context) is not { } offset)
        {
            return;
        }

        if (context.Value(_fromBeginning))
        {
            context.Warn("warning: --from-beginning has no effect beside --offset");
        }

        if (offset.StartsWith('@'))
        {
            DateTimeOffset time = context.Time(offset[1..]);
            partitions.ForEach(partition => consumer.SeekToTime(partition, time));
            return;
        }

        if (!long.TryParse(offset, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number))
        {
            throw new ArgumentException($"--offset must be a number or @time, not '{offset}'; --from-beginning reads "
                + "from the start, and 'kraftsharp search TOPIC --from-offset FIRST --to-offset LAST' reads a range of "
                + "offsets");
        }

        if (partitions.FindAll(one => number > ends[one]) is [var first, ..] shorter)
        {
            context.Warn($"warning: offset {number} is beyond the end of {TopicLookup.Name(shorter)}, so reading "
                + $"starts at the end, which in '{first}' is {ends[first]}");
        }

        // Clamp the offset to the end of the log. The consumer resets any offset outside the log to the log's start,
        // which would be wrong for an offset beyond the end.
        partitions.ForEach(partition => consumer.Seek(
            partition, Math.Clamp(number >= 0 ? number : ends[partition] + number, 0, ends[partition])));
    }
}
