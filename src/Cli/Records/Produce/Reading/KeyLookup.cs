using System.Diagnostics;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Operations.Search.Decoding;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using PlainFormat = KRaftSharp.Operations.PlainFormat;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>A key as it is stored in one partition.</summary>
/// <param name="IdHeader">The value of the header with the key's schema id; empty if the record has none.</param>
/// <param name="TypeName">The name that its schema gives it, or null.</param>
internal sealed record FoundKey(int Partition, byte[] Bytes, byte[] IdHeader, string? TypeName);

/// <summary>Reads a topic to find the partitions in which a key has a value, and the bytes that it has there.</summary>
/// <remarks>A tombstone deletes a key only in its own partition, and a hash cannot tell which one that is. Of six
/// partitions, Java puts <c>alice</c> into 3 and librdkafka into 5, and after partitions were added it can be in two.
/// Nor can the bytes be computed: they begin with the id of the schema that the producer had at the time.</remarks>
/// <param name="bytes">The key as the user gave it.</param>
/// <param name="shown">If set, a stored key also matches if a search would show it as this text, for example after
/// decoding it by its schema.</param>
internal sealed class KeyLookup(ToolContext context, RemoteSchemas schemas, ReadOnlyMemory<byte> bytes, ShownKey? shown)
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(100);

    private readonly MessagePackDecoder _messagePack = new(int.MaxValue);
    private readonly Dictionary<(int Partition, string Hex), FoundKey> _found = [];

    // Bytes that read as text are not taken for a number, because the key 12 would also be the short 12594.
    private readonly (string Name, byte[] Bytes)[] _plainForms =
    [
        .. from format in shown is null ? [] : PlainFormat.All
           let form = format.ToBytes(shown!.Text)
           where form is not null && (format == PlainFormat.Uuid || !PlainFormat.IsText(form))
           select (format.Name, form),
    ];

    private bool _hasRegistryFailed;

    /// <summary>The binary formats of integers and UUIDs that can hold the key.</summary>
    public IEnumerable<string> PossibleFormats =>
        _plainForms.Select(form => form.Name).Where(name => name is "int" or "long" or "uuid-bytes" or "guid-bytes");

    /// <summary>The formats, such as int, in which the topic has the key too. The bytes cannot tell whether the user
    /// means such a key, because the float 42 is also the int 1109917696. So it is only named.</summary>
    public SortedSet<string> OtherFormats { get; } = [];

    /// <summary>Names the first key that seems to have a schema but could not be decoded; null if there is none.
    /// </summary>
    public string? Undecoded { get; private set; }

    /// <exception cref="KafkaException">A partition cannot be read.</exception>
    public async Task<FoundKey[]> FindAsync(List<TopicPartition> partitions, CancellationToken cancellation)
    {
        ConsumerOptions options = context.Config(warns: false).Ignore("here", "group.id", "enable.auto.commit")
            .Build(ConsumerOptions.FromProperties);
        await using KafkaConsumer consumer = KafkaConsumer.Create(
            options with { OffsetReset = OffsetReset.Earliest, IsolationLevel = IsolationLevel.ReadUncommitted });
        var ends = await consumer.EndOffsetsAsync(partitions, cancellation);
        consumer.Assign(partitions);
        using ProgressLine progress = new(context.Configuration);
        Stopwatch idle = Stopwatch.StartNew();
        long total = partitions.Sum(one => ends[one].Offset);
        long done = 0;
        while (done < total)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
            foreach (PartitionRecords records in fetched.Partitions)
            {
                Add(records);
            }

            long reached = partitions.Sum(one => Math.Min(consumer.Position(one) ?? 0, ends[one].Offset));
            if (reached > done)
            {
                done = reached;
                idle.Restart();
            }
            else if (idle.Elapsed > options.ApiTimeout)
            {
                throw new KafkaException(
                    ErrorCode.RequestTimedOut, $"gave up waiting for {consumer.WaitReason ?? "records"}");
            }

            if (progress.IsDue)
            {
                progress.Update(done, total, "looking for the key");
            }
        }

        return [.. _found.Values.OrderBy(one => one.Partition)];
    }

    private void Add(PartitionRecords records)
    {
        foreach (RecordView record in records)
        {
            ReadOnlySpan<byte> header = SchemaIdHeader.Of(record, isKey: true);
            string? type = null;
            if (record.HasKey && record.HasValue
                && ((shown is not null && IsShownAs(shown, records.Partition, record, header, out type))
                    || record.Key.SequenceEqual(bytes.Span)))
            {
                int index = records.Partition.Partition;
                _found[(index, Convert.ToHexString(record.Key))] = new(index, [.. record.Key], [.. header], type);
            }
            else if (record.HasKey && record.HasValue)
            {
                NoteFormats(record.Key);
            }
        }
    }

    private void NoteFormats(ReadOnlySpan<byte> key)
    {
        foreach ((string name, byte[] form) in _plainForms)
        {
            if (key.SequenceEqual(form))
            {
                OtherFormats.Add(name);
            }
        }
    }

    private bool IsShownAs(
        ShownKey wanted, TopicPartition partition, in RecordView record, ReadOnlySpan<byte> header, out string? type)
    {
        type = null;
        if (SchemaFrame.Read(record.Key, header) is { } frame)
        {
            string? failure = null;
            try
            {
                if (!_hasRegistryFailed && schemas.Guess(frame, partition.Topic, isKey: true) is { } schema)
                {
                    type = SchemaCodec.TypeNameOf(schema.Parsed, record.Key, header);
                    return wanted.Names(schema.Decode(record.Key, header).Span, isDecoded: true)
                        || wanted.Names(schema.Decode(record.Key, header, withDates: true).Span, isDecoded: true);
                }
            }
            catch (Exception error) when (error is FormatException || RemoteSchemas.IsFailure(error))
            {
                (_hasRegistryFailed, failure) = (error is not FormatException, error.Message);
            }

            if (SchemaFrame.IsLikely(record.Key, header))
            {
                Undecoded ??= Describe(partition, record.Offset, failure ?? RemoteSchemas.Lacks(frame));
            }
        }

        return wanted.Names(record.Key, isDecoded: false)
            || (_messagePack.Decode(record.Key) is { } json && wanted.Names(json, isDecoded: true));
    }

    private static string Describe(TopicPartition partition, long offset, string cause) =>
        $"the key of {partition} offset {offset} seems to have a schema, but could not be decoded: {cause}";
}
