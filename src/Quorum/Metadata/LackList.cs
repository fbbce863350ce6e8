using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The stored form of a topic's <see cref="Lack"/> entries.</summary>
public static class LackList
{
    // The limit keeps the encoded list small enough for one config value.
    private const int MaxEntries = 64;

    /// <summary>Sorts the entries, and joins those whose ranges touch. If too many remain, it also joins ranges across
    /// their gaps, and then across partitions, so the result can cover more offsets than are really missing.</summary>
    public static List<Lack> Join(IEnumerable<Lack> lacks)
    {
        List<Lack> joined = Join(lacks, static (last, next) => next.First <= last.End);
        joined = joined.Count > MaxEntries ? Join(joined, static (_, _) => true) : joined;
        return joined.Count > MaxEntries
            ? Join(joined.Select(static one => one with { Partition = -1, Mirror = "", TimeMs = 0 }), (_, _) => true)
            : joined;
    }

    public static byte[] Encode(IEnumerable<Lack> lacks) => VersionPrefixCodec.Encode(
        new LacksData
        {
            Entries = Join(lacks).ConvertAll(static lack => new LacksData.LackEntry
            {
                Kind = (sbyte)lack.Kind,
                PartitionIndex = lack.Partition,
                FirstOffset = lack.First,
                EndOffset = lack.End,
                TimeMs = lack.TimeMs,
                Mirror = lack.Mirror,
                IsInherited = lack.IsInherited,
                IsAccepted = lack.IsAccepted,
            }),
        },
        0);

    /// <summary>Returns no entry for missing or malformed bytes.</summary>
    public static List<Lack> Decode(ReadOnlyMemory<byte> bytes)
    {
        LacksData data = new();
        return bytes.IsEmpty || !VersionPrefixCodec.TryDecodeLenient(bytes, data, out _, out _)
            ? []
            : data.Entries.ConvertAll(static one => new Lack(
                (LackKind)one.Kind, one.PartitionIndex, one.FirstOffset, one.EndOffset, one.TimeMs, one.Mirror,
                one.IsInherited, one.IsAccepted));
    }

    private static List<Lack> Join(IEnumerable<Lack> lacks, Func<Lack, Lack, bool> touches)
    {
        List<Lack> joined = [];
        foreach (Lack next in lacks
            .OrderBy(static one => (one.Kind, one.IsInherited, one.IsAccepted, one.Partition, one.TimeMs))
            .ThenBy(static one => one.Mirror, StringComparer.Ordinal).ThenBy(static one => one.First))
        {
            if (joined is [.., var last] && next with { First = last.First, End = last.End } == last
                && touches(last, next))
            {
                joined[^1] = last with { End = Math.Max(last.End, next.End) };
            }
            else
            {
                joined.Add(next);
            }
        }

        return joined;
    }
}
