using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Computes the id by which an inbox recognizes a record that it has handled. Applications' databases store
/// these ids, so the computation must never change.</summary>
internal static class MarkIds
{
    /// <summary>Returns an id that a record shares with its repetitions and its retries, in one group.</summary>
    /// <remarks>The content counts too, because an application can copy the headers of one event to several records.
    /// </remarks>
    public static Guid Of(ConsumerRecord record, string group, RetryStage? stage)
    {
        string identity = DeadLetterHeaders.Read(record, OutboxRecords.IdHeader) ?? PlaceOf(record, stage);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        string topic = stage?.Source ?? record.Topic;
        hash.AppendData(Encoding.UTF8.GetBytes($"{group}\0{topic}\0{identity}\0{record.Key?.Length}\0"));
        hash.AppendData(record.Key.GetValueOrDefault().Span);
        hash.AppendData(record.Value.GetValueOrDefault().Span);
        return new Guid(hash.GetHashAndReset().AsSpan(0, 16));
    }

    // A topic that is created again uses its offsets again, and so does a partition after an unclean election. The
    // topic's id and the timestamp tell those records apart.
    private static string PlaceOf(ConsumerRecord record, RetryStage? stage)
    {
        return string.Join(
            ' ', Original(DeadLetterHeaders.TopicId, record.TopicId),
            Original(DeadLetterHeaders.Partition, record.Partition), Original(DeadLetterHeaders.Offset, record.Offset),
            Original(DeadLetterHeaders.Timestamp, record.TimestampMs));

        string Original<T>(string header, T own) =>
            stage?.Inherited(record, header) ?? string.Create(CultureInfo.InvariantCulture, $"{own}");
    }
}
