using System.Globalization;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Operations;

/// <summary>Tells which topics a mirror or a restore still writes, and what copied topics lack.</summary>
/// <remarks>The stored records of such a topic do not show what a change would delete. For example, a shorter retention
/// deletes nothing while the topic is empty, but then deletes the old records that arrive. The brokers name these
/// topics in their metadata, which needs no right on the cluster and no response from a mirror's source.</remarks>
/// <param name="metadata">The response to <see cref="CopyOrigins.Request"/>.</param>
public sealed class TopicCopies(MetadataResponse metadata)
{
    /// <summary>The lowest <c>retention.ms</c> that marks a topic of a restore with new offsets. Brokers do not know of
    /// such a restore, so it adds a checksum of its id to this number.</summary>
    internal const long FirstRestoreMark = 1L << 62;

    private readonly ILookup<string?, CopyOriginData?> _origins =
        metadata.Topics.ToLookup(topic => topic.Name, CopyOrigins.Of);

    /// <summary>Returns the name of the mirror whose read-only copy a topic is, or null.</summary>
    public string? MirrorOf(string topic) =>
        _origins[topic].FirstOrDefault() is { Clusters: [_, ..] } origin ? origin.Mirror : null;

    /// <summary>True for a topic of a restore that runs, or has stopped before its end.</summary>
    /// <param name="retentionMs">The topic's value of that config.</param>
    public bool IsRestoring(string topic, string? retentionMs) =>
        LacksOf(topic, retentionMs).Any(lack => lack is { Kind: LackKind.Unfinished, IsInherited: false });

    /// <summary>Returns the warning for a change that shortens the life of a topic's records, if a copy still writes
    /// the topic. Otherwise returns null.</summary>
    public string? WarningFor(string topic, string? retentionMs) =>
        IsRestoring(topic, retentionMs) || MirrorOf(topic) is not null
            ? $"A {(MirrorOf(topic) is null ? "restore" : "mirror")} still writes topic '{topic}', so this can delete "
                + "records that have yet to arrive."
            : null;

    /// <summary>Returns the notes on records that a topic is known to lack.</summary>
    public IEnumerable<Lack> LacksOf(string topic, string? retentionMs) =>
        _origins[topic].OfType<CopyOriginData>().SelectMany(CopyOrigins.LacksOf).Concat(
            long.TryParse(retentionMs, CultureInfo.InvariantCulture, out long ms)
            && ms is >= FirstRestoreMark and <= FirstRestoreMark + uint.MaxValue
                ? [new(LackKind.Unfinished)]
                : []);
}
