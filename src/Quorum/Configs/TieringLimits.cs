using System.Globalization;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The three limits of a tiered topic in one unit, as they are written (KIP-405, KIP-1241).</summary>
/// <param name="Unit">"bytes" or "ms", the end of the keys' names.</param>
/// <param name="Total">The retention of records anywhere, or -1 for no limit.</param>
/// <param name="Local">The retention on the broker's disk: -1 for no limit, and -2 for the same as the total.</param>
/// <param name="CopyLag">The amount by which uploads may lag behind the log, or -1 for as much as the local retention.
/// </param>
public sealed record TieringLimits(string Unit, long Total, long Local, long CopyLag)
{
    private const long Unlimited = -1;
    private const long AsTotal = -2;

    /// <summary>The local retention; negative for no limit.</summary>
    public long EffectiveLocal => Local == AsTotal ? Total : Local;

    /// <summary>The copy lag; negative for no limit.</summary>
    public long EffectiveCopyLag => CopyLag == Unlimited ? EffectiveLocal : CopyLag;

    /// <param name="value">Returns the effective value of a topic's key.</param>
    public static TieringLimits OfBytes(Func<string, string?> value) => new(
        "bytes", Long(value("retention.bytes")), Long(value("local.retention.bytes")),
        Long(value("remote.copy.lag.bytes")));

    /// <param name="value">Returns the effective value of a topic's key.</param>
    public static TieringLimits OfTime(Func<string, string?> value) => new(
        "ms", Long(value("retention.ms")), Long(value("local.retention.ms")), Long(value("remote.copy.lag.ms")));

    /// <summary>Checks the local retention against the total. Returns Kafka's error message or null.</summary>
    /// <param name="prefix">"log." for a node's keys, empty for a topic's.</param>
    public string? CheckLocal(string prefix)
    {
        if (Total < 0 || (Local != Unlimited && Local <= Total))
        {
            return null;
        }

        return $"Invalid value {Local} for configuration {prefix}local.retention.{Unit}: " + (Local == Unlimited
            ? $"Value must not be -1 as {prefix}retention.{Unit} value is set as {Total}."
            : $"Value must not be more than {prefix}retention.{Unit} property value: {Total}");
    }

    /// <summary>Checks the copy lag against the local retention. Returns Kafka's error message or null.</summary>
    /// <param name="prefix">"log." for a node's keys, empty for a topic's.</param>
    public string? CheckCopyLag(string prefix) => EffectiveLocal >= 0 && CopyLag > EffectiveLocal
        ? $"Invalid value {CopyLag} for configuration {prefix}remote.copy.lag.{Unit}: "
            + $"Value must not exceed {prefix}local.retention.{Unit} (effective value: {EffectiveLocal})"
        : null;

    /// <summary>Checks a topic that copies nothing (KIP-950). Returns Kafka's error message or null.</summary>
    public string? CheckWithoutCopies() => EffectiveLocal == Total
        ? null
        : $"When `remote.log.copy.disable` is set to true, the `local.retention.{Unit}` and `retention.{Unit}` must be "
            + "set to the identical value because there will be no more logs copied to the remote storage.";

    private static long Long(string? text) => long.Parse(text!, CultureInfo.InvariantCulture);
}
