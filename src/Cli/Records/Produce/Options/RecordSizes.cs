using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The producer's limit for the size of a record.</summary>
internal sealed class RecordSizes(ProducerOptions options)
{
    /// <summary>The origin of the limit and its remedy, for an error message.</summary>
    public string Reason => $"{Limit.Key} is {Limit.Bytes}; --command-config can raise it"
        + (options.MaxRecordSize is null ? "" : " (max.request.size applies only if it is set)");

    private int MaxRecordSize => options.MaxRecordSize ?? options.MaxRequestSize;

    private (string Key, long Bytes) Limit => options.BufferMemory < MaxRecordSize
        ? ("buffer.memory", options.BufferMemory)
        : ("max.request.size", MaxRecordSize);

    public static int SizeOf(in ProducerRecord record) =>
        record.Key.GetValueOrDefault().Length + record.Value.GetValueOrDefault().Length;

    /// <summary>Returns the size with headers and framing, as the producer estimates it.</summary>
    public static int MaxSizeOf(in ProducerRecord record) =>
        RecordBatchBuilder.MaxSizeOf(record.Key?.Length ?? 0, record.Value?.Length ?? 0, record.HeaderSpan());

    /// <exception cref="KafkaException">The producer would reject the record.</exception>
    public void Check(in ProducerRecord record)
    {
        if (MaxSizeOf(record) > MaxRecordSize || SizeOf(record) > options.BufferMemory)
        {
            throw new KafkaException(ErrorCode.MessageTooLarge, $"the record has {MaxSizeOf(record)} bytes: {Reason}");
        }
    }

    /// <summary>Returns the length of the text of the largest record that the producer accepts.</summary>
    public int MaxTextBytes(RecordEncoding? format)
    {
        int textPerByte = format switch
        {
            null or RecordEncoding.String => 1,
            RecordEncoding.Hex => 2,
            _ => @"\u0000".Length,
        };
        return (int)Math.Min(Limit.Bytes * textPerByte, 1 << 30);
    }
}
