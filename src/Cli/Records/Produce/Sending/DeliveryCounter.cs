using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records.Produce.Sending;

/// <summary>Counts acknowledged and failed records.</summary>
internal sealed class DeliveryCounter
{
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private long _acknowledged;
    private long _failed;
    private long _refused;

    /// <summary>The total size of keys and values.</summary>
    public long Bytes { get; set; }

    /// <summary>The records that were given to the producer.</summary>
    public long Posted { get; set; }

    public long Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>The records that were acknowledged or have failed.</summary>
    public long Ended => Acknowledged + Volatile.Read(ref _failed);

    /// <summary>The records that were neither acknowledged nor refused, so that they may be written.</summary>
    public long Uncertain => Posted - Acknowledged - Volatile.Read(ref _refused);

    public KafkaException? FirstError { get; private set; }

    public double BytesPerSecond => Bytes / Seconds;

    private double Seconds => Math.Max(Stopwatch.GetElapsedTime(_startedAt).TotalSeconds, 0.000001);

    /// <summary>True if the broker has rejected a record for what it is, or for who sent it. After another error, such
    /// as a timeout, the record may be written.</summary>
    public static bool IsRefusal(KafkaException error) => error.Code is ErrorCode.InvalidRecord
        or ErrorCode.InvalidTimestamp or ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge
        or ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed or ErrorCode.InvalidTopic
        or ErrorCode.PolicyViolation or ErrorCode.UnsupportedCompressionType;

    /// <summary>Counts one delivery result. Runs on the sender's thread, never concurrently.</summary>
    public void Count(RecordMetadata where, KafkaException? error)
    {
        if (error is null)
        {
            Volatile.Write(ref _acknowledged, _acknowledged + 1);
        }
        else
        {
            _failed++;
            _refused += IsRefusal(error) ? 1 : 0;
            FirstError ??= error;
        }
    }

    public Page Summary(string topic) => new Page("topic", topic)
        .Fact("records", Acknowledged)
        .Fact("failed", _failed)
        .Fact("bytes", Bytes)
        .Fact("seconds", Seconds);

    public override string ToString()
    {
        double seconds = Seconds;
        string failures = _failed > 0 ? $", {_failed} failed" : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Amounts.Of(Acknowledged, "record")} ({Amounts.Bytes(Bytes)}) in {seconds:0.00} s: "
            + $"{Amounts.Of((long)Math.Ceiling(Acknowledged / seconds), "record")}/s, "
            + $"{Amounts.Bytes(Bytes / seconds)}/s{failures}");
    }
}
