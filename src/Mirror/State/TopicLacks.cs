using System.Globalization;
using System.Security.Cryptography;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.State;

/// <summary>What a topic of this cluster is known to lack, and why: for example offsets that the source deleted before
/// the mirror copied them, or that a repair has given up. The health, a mirror's status, the plan of a switch and each
/// further copy of the topic read it here.</summary>
internal sealed class TopicLacks
{
    /// <summary>The prefix of a mirror's note, by topic id, with the number of skipped offsets that Kafka Streams had
    /// already processed (<c>PurgeSync</c>).</summary>
    public const string PurgedNote = "purged/";

    /// <summary>A note by topic id: the <see cref="Mark"/> of the entries that an operator has accepted.</summary>
    public const string AcceptedNote = "accepted/";

    private readonly string _mirror;
    private readonly bool _mayLackTombstones;
    private readonly bool _isAccepted;
    private readonly List<Lack> _others;

    public TopicLacks(MirrorsImage image, Uuid topicId)
    {
        CopiedTopic? copy = image.Topics.GetValueOrDefault(topicId);
        _mirror = copy is { Owner.IsRestore: false } ? copy.Owner.Name : "";
        long purged = long.TryParse(NoteOf(PurgedNote), CultureInfo.InvariantCulture, out long count) ? count : 0;
        (Skipped, _mayLackTombstones) = (Math.Max(0, (copy?.Lost ?? 0) - purged), copy?.MayLackTombstones == true);
        List<Lack> stored = image.StoredLacks(topicId);
        Mark = $"{Skipped} {_mayLackTombstones}" + (stored.FindAll(static one => !one.IsAccepted) is [_, ..] open
            ? $" {Convert.ToHexString(SHA256.HashData(LackList.Encode(open)))}"
            : "");

        // Whoever has made a topic writable has accepted it as it is.
        _isAccepted = copy?.IsClosed != true || NoteOf(AcceptedNote) == Mark;
        _others = stored.ConvertAll(one => one with { IsAccepted = one.IsAccepted || _isAccepted });
        _others.AddRange(copy is { Owner.IsRestore: true } ? [new(LackKind.Unfinished)] : []);

        string? NoteOf(string kind) => image.NoteOf(_mirror, kind + topicId);
    }

    /// <summary>The number of offsets that a source has deleted too early, without those that nobody needs.</summary>
    public long Skipped { get; }

    /// <summary>A text that changes with each further loss. An operator accepts this text, so a later loss must be
    /// accepted again.</summary>
    public string Mark { get; }

    public IEnumerable<Lack> Entries =>
        CopyOrigins.HolesOf(_mirror, Skipped, _mayLackTombstones, _isAccepted).Concat(_others);

    /// <summary>The number of offsets that the original had, and that this topic is known not to have.</summary>
    public long Lost => Skipped + _others.Where(static one => one is { Kind: LackKind.GivenUp, Partition: >= 0 })
        .Where(static one => !one.IsInherited || !one.IsAccepted).Sum(static one => one.End - one.First);

    /// <summary>Returns the record for another cluster or the tool.</summary>
    /// <param name="startOf">Returns the log start of a partition, or null.</param>
    public CopyOriginData ToOrigin(Func<int, long?> startOf) => new()
    {
        Mirror = _mirror,
        Lost = Skipped,
        MayLackTombstones = _mayLackTombstones,
        IsAccepted = _isAccepted,
        Lacks = _others.FindAll(one => !one.HasExpired(startOf)) is [_, ..] lacks ? LackList.Encode(lacks) : default,
    };
}
