using System.Globalization;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.State;

/// <summary>The records that a mirror's topic has missed for good, also through the mirrors before it.</summary>
/// <param name="Lost">The offsets that a source has deleted too early, without those that nobody needs.</param>
internal sealed record CopyHoles(long Lost, bool MayLackTombstones)
{
    /// <summary>A note by topic id: the number of skipped offsets that their application had processed.</summary>
    public const string PurgedNote = "purged/";

    /// <summary>A note by topic id: the <see cref="Mark"/> of the holes that an operator has accepted.</summary>
    public const string AcceptedNote = "accepted/";

    /// <summary>True if an operator has accepted these holes, or has made the topic writable.</summary>
    public bool IsAccepted { get; private init; }

    public bool IsEmpty => Lost == 0 && !MayLackTombstones;

    /// <summary>A text that changes with each further loss, which then needs a new consent.</summary>
    public string Mark => $"{Lost} {MayLackTombstones}";

    public static CopyHoles Of(MirrorsImage image, CopiedTopic copy)
    {
        long purged = long.TryParse(NoteOf(PurgedNote), CultureInfo.InvariantCulture, out long count) ? count : 0;
        CopyHoles holes = new(Math.Max(0, copy.Lost - purged), copy.MayLackTombstones);
        return holes with { IsAccepted = !copy.IsClosed || NoteOf(AcceptedNote) == holes.Mark };

        string? NoteOf(string kind) => image.NoteOf(copy.Owner.Name, kind + copy.TopicId);
    }
}
