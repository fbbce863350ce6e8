using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Records;

/// <summary>Restores the record of a dead letter (KIP-1191) and writes it.</summary>
/// <param name="target">The topic to write to; null for the original partition.</param>
internal sealed class DeadLetterCopier(AdminServices services, string? target, AdminCall call)
{
    private const int MaxHeaderLength = 4096;

    private readonly bool _isDryRun = call.IsDryRun;

    /// <summary>Returns a result with an error for a dead letter that can never be written.</summary>
    /// <exception cref="AdminHttpException">The caller lacks a right, or a partition is unavailable.</exception>
    public async Task<ReplayedLetter> CopyAsync(ConsumerRecord record)
    {
        ReplayedLetter result = new(
            record.Partition, record.Offset, Header(record, DeadLetterHeaders.Message),
            target ?? Header(record, DeadLetterHeaders.Topic), null);
        if (DeadLetter.Parse(record) is not { Origin: var origin } letter)
        {
            return result with { Error = "Its __dlq.errors headers name no topic, partition and offset" };
        }

        call.Caller.Require(AclOperation.Write, AclResourceType.Topic, target ?? origin.Topic);
        try
        {
            using MemoryLease memory = call.Budget.NewLease();
            ConsumerRecord? content = letter switch
            {
                { IsReference: true } => await ReadAsync(origin, letter.OriginOffset, memory),
                { LacksHeaders: true } => DeadLetter.Complete(record, await TryReadOriginalAsync(letter, memory)),
                _ => record,
            };
            ProducerRecord copy = letter.Restore(content ?? record, target);
            int partitions = services.Image.Topics.TryGet(copy.Topic, out var topic) ? topic.Partitions.Count : 0;
            await WriteAsync(letter.Place(copy, partitions), CompressionCodec.None);
            return content is null ? result with { Warning = $"Incomplete: {DeadLetter.HeadersLost}" } : result;
        }
        catch (AdminHttpException error) when (IsPermanent(error, letter))
        {
            return result with { Error = error.Message };
        }
    }

    /// <exception cref="AdminHttpException">The partition has no record at this offset.</exception>
    public async Task<ConsumerRecord> ReadAsync(TopicPartition from, long offset, MemoryLease memory)
    {
        call.Caller.Require(AclOperation.Read, AclResourceType.Topic, from.Topic);
        return (await ReadPageAsync(from, offset, max: 1, onlyCommitted: false, memory)).Records is [var record]
            && record.Offset == offset
            ? record
            : throw AdminHttpException.NotFound($"{from.Topic}-{from.Partition} has no record at offset {offset}");
    }

    /// <summary>Copies records until the page or the budget ends.</summary>
    public async Task<(List<ConsumerRecord> Records, long NextOffset)> ReadPageAsync(
        TopicPartition from, long offset, int max, bool onlyCommitted, MemoryLease memory)
    {
        List<ConsumerRecord> records = [];
        RecordPage page = await services.Records.ReadAsync(call.Budget, from, offset, onlyCommitted, Take);
        return (records, page.NextOffset);

        bool Take(in RecordView record, int leaderEpoch)
        {
            // The first record is always taken, and a large one is alone in its page. It leases twice its size, to
            // cover the batch in which it is written again.
            if (records.Count == 0)
            {
                memory.Resize(2 * RecordPage.SizeOf(record));
            }
            else if (records.Count == max || memory.Bytes + RecordPage.SizeOf(record) > MemoryLease.SmallBytes
                || !memory.TryResize(memory.Bytes + RecordPage.SizeOf(record)))
            {
                return false;
            }

            records.Add(new ConsumerRecord(from, record, leaderEpoch));
            return true;
        }
    }

    private async Task<ConsumerRecord?> TryReadOriginalAsync(DeadLetter letter, MemoryLease memory)
    {
        try
        {
            return call.Caller.Allows(AclOperation.Read, AclResourceType.Topic, letter.Origin.Topic)
                ? await ReadAsync(letter.Origin, letter.OriginOffset, memory)
                : null;
        }
        catch (AdminHttpException error) when (IsPermanent(error, letter with { IsReference = true }))
        {
            return null;
        }
    }

    private async Task WriteAsync(ProducerRecord copy, CompressionCodec codec)
    {
        try
        {
            await services.Records.ProduceAsync(
                copy.Topic, copy.Partition, copy.Key, copy.Value, copy.Headers!, null, _isDryRun, codec);
        }
        catch (AdminHttpException error) when (DeadLetter.NextCodec(error.Error, codec) is { } next)
        {
            await WriteAsync(copy, next);
        }
    }

    private static string? Header(ConsumerRecord record, string name) =>
        DeadLetterHeaders.Read(record, name) is { } text ? text[..Math.Min(text.Length, MaxHeaderLength)] : null;

    private bool IsPermanent(AdminHttpException error, DeadLetter letter) => error.Error switch
    {
        // The original record that the dead letter refers to is gone, or is too large to read.
        ErrorCode.None or ErrorCode.OffsetOutOfRange => error.Status is 400 or 404 or 413,
        ErrorCode.UnknownTopicOrPartition => letter.NeedsOrigin(target)
            && services.Image.Topics.Partition(letter.Origin.Topic, letter.Origin.Partition) is null,
        var code => DeadLetter.IsPermanent(code),
    };
}
