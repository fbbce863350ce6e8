using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>A snapshot of one share group's configs.</summary>
/// <param name="IsReadCommitted">True to skip aborted transactions and wait for open ones.</param>
/// <param name="OffsetReset">latest, earliest or by_duration:PnDTnHnMn.nS.</param>
/// <param name="DeadLetterTopic">Empty for none.</param>
/// <param name="CopiesDeadLetters">True if dead letters include the original key and value.</param>
internal sealed record ShareGroupOptions(
    ShareLimits Limits, bool IsReadCommitted, string OffsetReset, string DeadLetterTopic, bool CopiesDeadLetters)
{
    private const string ByDuration = "by_duration:";

    public bool ResetsToEarliest => string.Equals(OffsetReset, "earliest", StringComparison.OrdinalIgnoreCase);

    /// <summary>The duration of a by_duration offset reset, or null for other strategies.</summary>
    public TimeSpan? ResetDuration => OffsetReset.StartsWith(ByDuration, StringComparison.Ordinal)
        && JavaDuration.TryParse(OffsetReset[ByDuration.Length..], out TimeSpan duration)
            ? duration
            : null;

    /// <param name="mayHaveDeadLetters">True if the cluster features enable dead letter queues.</param>
    public static ShareGroupOptions Of(GroupConfigReader configs, string group, bool mayHaveDeadLetters)
    {
        string deadLetters = mayHaveDeadLetters
            ? configs.Text(group, "errors.deadletterqueue.topic.name") ?? ""
            : "";
        ShareLimits limits = new(
            configs.Int(group, "share.delivery.count.limit"),
            configs.Int(group, "share.partition.max.record.locks"),
            configs.Int(group, "share.record.lock.duration.ms"),
            configs.Bool(group, "share.renew.acknowledge.enable"),
            deadLetters.Length > 0);
        return new ShareGroupOptions(
            limits,
            string.Equals(
                configs.Text(group, "share.isolation.level"), "read_committed", StringComparison.OrdinalIgnoreCase),
            configs.Text(group, "share.auto.offset.reset")!,
            deadLetters,
            configs.Bool(group, "errors.deadletterqueue.copy.record.enable"));
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{OffsetReset} {Limits.MaxDeliveryCount}/{Limits.LockMs}");
}
