using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Cli.DeadLetters;

/// <param name="Target">The topic to write to; null for the original partition of each record.</param>
/// <param name="Partitioner">The value of <see cref="PartitionerOption"/>.</param>
internal sealed record ReplayOptions(
    string Group, string? Target, long MaxRecords, bool FromBeginning, bool IsDryRun, bool RestoresTime,
    string? Partitioner);

/// <summary>
/// Copies dead letters back to their original topic, or to another one. Once the copies are acknowledged, it commits
/// the dead letters' offsets in a group, so that the next run does not replay them again.
/// </summary>
internal sealed class DeadLetterReplay : IAsyncDisposable
{
    private const int MaxRecordBytes = 30 * 1024 * 1024;
    private const int MaxLargeRecordBytes = 1 << 30;
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(100);

    private readonly ToolContext _context;
    private readonly KafkaAdmin _admin;
    private readonly ReplayOptions _options;
    private readonly ChangeReport _changes;
    private readonly KafkaConsumer _letters;
    private readonly KafkaConsumer _originals;
    private readonly KafkaProducer _producer;
    private readonly Dictionary<CompressionCodec, KafkaProducer> _compressing = [];
    private readonly TimeSpan _timeout;
    private readonly Dictionary<string, int> _partitionCounts = [];
    private readonly HashSet<string> _checkedTargets = [];
    private long _replayed;
    private long _skipped;

    public DeadLetterReplay(ToolContext context, KafkaAdmin admin, ReplayOptions options, ChangeReport changes)
    {
        (_context, _admin, _options, _changes) = (context, admin, options, changes);
        ClientConfig config = context.Config(warns: false).ReadingUncommitted();
        ConsumerOptions reading = config.Build(ConsumerOptions.FromProperties) with
        {
            EnableAutoCommit = false,
            OffsetReset = Client.Consumer.OffsetReset.Earliest,
            FetchMaxWait = TimeSpan.FromMilliseconds(10), // a parked fetch would delay the next seek
        };
        _timeout = reading.ApiTimeout;
        _letters = KafkaConsumer.Create(
            reading with { GroupId = options.Group, IsolationLevel = IsolationLevel.ReadCommitted });
        _originals = KafkaConsumer.Create(reading with { GroupId = null, MaxPollRecords = 1, FetchMaxBytes = 1 });
        ProducerOptions writing = context.Config(warns: false).Build(ProducerOptions.FromProperties);
        _producer = KafkaProducer.Create(PartitionerOption.Apply(options.Partitioner, writing) with
        {
            Acks = Acks.All,
            TransactionalId = null,
            MaxRequestSize = MaxRecordBytes,
        });
    }

    private long Left => _options.MaxRecords - _replayed - _skipped;

    public async Task RunAsync(List<TopicPartition> partitions, CancellationToken cancellation)
    {
        var ends = await _letters.EndOffsetsAsync(partitions, cancellation);
        var starts = await _letters.BeginningOffsetsAsync(partitions, cancellation);
        var commits = await _letters.CommittedAsync(partitions, cancellation);
        foreach (TopicPartition partition in partitions)
        {
            ReplayProgress progress = new(
                starts[partition].Offset, commits.GetValueOrDefault(partition).Offset, ends[partition].Offset,
                _options.FromBeginning);
            _letters.Assign([partition]);
            _letters.Seek(partition, progress.Next);

            // Commit once before the first copy, so that the command fails early if the group cannot store the
            // progress.
            await CommitAsync(partition, progress.ToStore, cancellation);
            while (progress.Remaining > 0 && Left > 0)
            {
                IReadOnlyList<ConsumerRecord> polled = await PollAsync(_letters, partition, cancellation);
                ConsumerRecord[] letters = [.. polled.TakeWhile((one, i) => progress.Includes(one.Offset) && i < Left)];
                try
                {
                    await ReplayAsync(letters, progress, cancellation);
                    progress.Advance(
                        polled.ElementAtOrDefault(letters.Length)?.Offset ?? _letters.Position(partition)!.Value);
                }
                finally
                {
                    await CommitAsync(partition, progress.ToStore, cancellation);
                }
            }
        }

        _changes.Done(
            $"{(_options.IsDryRun ? "would replay" : "replayed")} {_replayed} of "
            + Amounts.Of(_replayed + _skipped, "dead letter"),
            ("topic", partitions[0].Topic), ("replayed", _replayed), ("skipped", _skipped));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (KafkaProducer producer in _compressing.Values.Append(_producer))
        {
            await producer.DisposeAsync();
        }

        await _originals.DisposeAsync();
        await _letters.DisposeAsync();
    }

    private Task CommitAsync(TopicPartition partition, long next, CancellationToken cancellation) => _options.IsDryRun
        ? Task.CompletedTask
        : _letters.CommitAsync(
            new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = new(next) }, cancellation);

    private async Task<IReadOnlyList<ConsumerRecord>> PollAsync(
        KafkaConsumer consumer, TopicPartition partition, CancellationToken cancellation)
    {
        // Transaction markers and aborted records advance the position, but a poll returns nothing for them. So an
        // advanced position also ends the wait.
        long? before = consumer.Position(partition);
        for (TimeSpan waited = TimeSpan.Zero; waited < _timeout; waited += PollTime)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
            if (fetched.Partitions.Count > 0 || consumer.Position(partition) > before)
            {
                return fetched.ToRecords();
            }
        }

        string cause = consumer.WaitReason is { } reason ? $", waiting for {reason}" : "";
        throw new KafkaException(ErrorCode.RequestTimedOut, $"reading partition '{partition}' timed out{cause}");
    }

    private async Task ReplayAsync(ConsumerRecord[] letters, ReplayProgress progress, CancellationToken cancellation)
    {
        List<(ConsumerRecord Letter, ProducerRecord Copy, Task Sent)> sends = [];
        foreach (ConsumerRecord letter in letters)
        {
            if (await RestoreAsync(letter, cancellation) is { } copy)
            {
                sends.Add((letter, copy, SendAsync(letter, copy, cancellation)));
            }
        }

        await Task.WhenAll(sends.Select(send => send.Sent)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach ((ConsumerRecord letter, ProducerRecord copy, Task sent) in sends)
        {
            try
            {
                // A broker that does not name the invalid record fails the whole batch. So each record of such a batch
                // is sent once more, alone.
                bool isAmbiguous = sent.Exception?.InnerException is KafkaException { Code: ErrorCode.InvalidRecord };
                Task plain = isAmbiguous ? SendAsync(letter, copy, cancellation) : sent;
                await CompressIfTooLargeAsync(plain, CompressionCodec.None, copy, cancellation);
                _replayed++;
            }
            catch (KafkaException error) when (DeadLetter.IsPermanent(error.Code))
            {
                Skip(letter, error.Message);
            }

            progress.Advance(letter.Offset + 1);
        }
    }

    private async Task CompressIfTooLargeAsync(
        Task sent, CompressionCodec tried, ProducerRecord copy, CancellationToken cancellation)
    {
        try
        {
            await sent;
        }
        catch (KafkaException error) when (DeadLetter.NextCodec(error.Code, tried) is { } codec)
        {
            if (!_compressing.TryGetValue(codec, out KafkaProducer? producer))
            {
                _compressing[codec] = producer = KafkaProducer.Create(_producer.Options with
                {
                    Compression = codec,
                    CompressionLevel = null,
                    MaxRequestSize = MaxLargeRecordBytes,
                    BufferMemory = MaxLargeRecordBytes,
                });
            }

            await CompressIfTooLargeAsync(producer.SendAsync(copy, cancellation).AsTask(), codec, copy, cancellation);
        }
    }

    private async Task SendAsync(ConsumerRecord letter, ProducerRecord copy, CancellationToken cancellation)
    {
        if (!_options.IsDryRun)
        {
            await _producer.SendAsync(copy, cancellation);
            return;
        }

        string reason = DeadLetterHeaders.Read(letter, DeadLetterHeaders.Message) ?? "";
        _changes.Done(
            $"{letter.TopicPartition} offset {letter.Offset} -> {copy.Topic}: {reason}",
            ("partition", letter.TopicPartition.ToString()), ("offset", letter.Offset), ("to", copy.Topic),
            ("reason", reason));
    }

    private async Task<ProducerRecord?> RestoreAsync(ConsumerRecord record, CancellationToken cancellation)
    {
        if (DeadLetter.Parse(record) is not { Origin: var origin, OriginOffset: var offset } letter)
        {
            return Skip(record, "its __dlq.errors headers name no topic, partition and offset");
        }

        if (letter.NeedsOrigin(_options.Target)
            && origin.Partition >= await CountPartitionsAsync(origin.Topic, cancellation))
        {
            return Skip(record, $"its original partition '{origin}' does not exist");
        }

        if ((letter.IsReference ? await ReadAsync(origin, offset, cancellation) : record) is not { } content)
        {
            return Skip(record, $"it holds no copy, and '{origin}' no longer has offset {offset}");
        }

        content = letter.LacksHeaders ? await CompleteAsync(record, letter, cancellation) : content;
        ProducerRecord copy = letter.Restore(content, _options.Target, _options.RestoresTime);
        int partitions = (await _producer.TopicAsync(copy.Topic, cancellation)).Partitions.Count;
        if (_options.IsDryRun && _checkedTargets.Add(copy.Topic))
        {
            await new PlanChecks(_admin, cancellation).RequireOnTopicAsync(copy.Topic, AclOperation.Write);
        }

        return _options.Partitioner is null ? letter.Place(copy, partitions) : copy;
    }

    private async Task<ConsumerRecord> CompleteAsync(
        ConsumerRecord copy, DeadLetter letter, CancellationToken cancellation)
    {
        ConsumerRecord? original = null;
        try
        {
            if (letter.Origin.Partition < await CountPartitionsAsync(letter.Origin.Topic, cancellation))
            {
                original = await ReadAsync(letter.Origin, letter.OriginOffset, cancellation);
            }
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            // The copy can be replayed without the right to read its original.
        }

        if (DeadLetter.Complete(copy, original) is { } complete)
        {
            return complete;
        }

        _context.Warn($"{copy.TopicPartition} offset {copy.Offset} is incomplete: {DeadLetter.HeadersLost}");
        return copy;
    }

    private async Task<int> CountPartitionsAsync(string topic, CancellationToken cancellation)
    {
        if (!_partitionCounts.TryGetValue(topic, out int count))
        {
            var found = (await _admin.Topics.DescribeAsync([topic], cancellation))[topic];
            if (found.Error is not (ErrorCode.UnknownTopicOrPartition or ErrorCode.InvalidTopic))
            {
                found.ThrowIfFailed();
                count = found.Value.Partitions.Count;
            }

            _partitionCounts[topic] = count;
        }

        return count;
    }

    private async Task<ConsumerRecord?> ReadAsync(TopicPartition origin, long offset, CancellationToken cancellation)
    {
        if (offset < (await _originals.BeginningOffsetsAsync([origin], cancellation))[origin].Offset
            || offset >= (await _originals.EndOffsetsAsync([origin], cancellation))[origin].Offset)
        {
            return null;
        }

        _originals.Assign([origin]);
        _originals.Seek(origin, offset);
        return (await PollAsync(_originals, origin, cancellation)).FirstOrDefault(record => record.Offset == offset);
    }

    private ProducerRecord? Skip(ConsumerRecord letter, string reason)
    {
        _skipped++;
        _context.Warn($"skipped {letter.TopicPartition} offset {letter.Offset}: {reason}");
        _context.ExitCode = CommandErrors.Failed;
        return null;
    }
}
