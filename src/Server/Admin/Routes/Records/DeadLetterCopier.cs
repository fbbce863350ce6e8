using System.Text;
using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;

namespace KRaftSharp.Server.Admin.Routes.Records;

/// <summary>Restores the record of a dead letter (KIP-1191) and writes it.</summary>
/// <param name="target">The topic to write to; null for the original partition.</param>
internal sealed class DeadLetterCopier(RecordCalls records, string? target, AdminCall call)
{
    private const string Prefix = DeadLetterBatch.Prefix;
    private const int MaxHeaderBytes = 4096;

    private readonly bool _isDryRun = call.IsDryRun;

    /// <summary>Skips a dead letter that can never be written, so that it does not block the later ones.</summary>
    /// <exception cref="AdminHttpException">The caller lacks a right, or a partition is unavailable.</exception>
    public async Task<ReplayedLetter> CopyAsync(int partition, ReadRecord letter)
    {
        string? topic = Header(letter, "topic");
        ReplayedLetter result = new(partition, letter.Offset, Header(letter, "message"), target ?? topic, null);
        if (topic is not { Length: > 0 and < 250 }
            || !int.TryParse(Header(letter, "partition"), out int index) || index < 0
            || !long.TryParse(Header(letter, "offset"), out long offset) || offset < 0)
        {
            return result with { Error = "Its __dlq.errors headers name no topic, partition and offset" };
        }

        call.Caller.Require(AclOperation.Write, AclResourceType.Topic, target ?? topic);
        try
        {
            // A dead letter without key and value only refers to its record.
            ReadRecord record = letter is { Key: null, Value: null } ? await ReadAsync(topic, index, offset) : letter;
            ReadOnlyMemory<byte>? key = RecordHeader.NullIfNoArray(record.Key);
            int to = records.TargetOf(target ?? topic, target is null ? index : null, key);
            if (!_isDryRun)
            {
                await records.ProduceAsync(
                    target ?? topic, to, key, RecordHeader.NullIfNoArray(record.Value),
                    [.. record.Headers.Where(it => IsKept(it.Key)).Select(it => new RecordHeader(it.Key, it.Value))],
                    timestampMs: null);
            }

            return result;
        }
        catch (AdminHttpException error) when (error.Status is 400 or 404 or 413)
        {
            return result with { Error = error.Message };
        }
    }

    /// <exception cref="AdminHttpException">The partition has no record at this offset.</exception>
    public async Task<ReadRecord> ReadAsync(string topic, int partition, long offset)
    {
        call.Caller.Require(AclOperation.Read, AclResourceType.Topic, topic);
        return (await records.ReadAsync(topic, partition, offset, 1, onlyCommitted: false)).Records is [var record]
            && record.Offset == offset
            ? record
            : throw AdminHttpException.NotFound($"{topic}-{partition} has no record at offset {offset}");
    }

    private static string? Header(ReadRecord record, string name) =>
        record.Headers.LastOrDefault(header => Ascii.Equals(header.Key, Prefix + name)).Value is { } value
            ? Encoding.UTF8.GetString(value, 0, Math.Min(value.Length, MaxHeaderBytes))
            : null;

    private bool IsKept(byte[] header) => Encoding.UTF8.GetString(header) switch
    {
        Prefix + "topic" or Prefix + "partition" or Prefix + "offset" => target is not null,
        var name => !name.StartsWith(Prefix, StringComparison.Ordinal),
    };
}
