using System.Collections.Immutable;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>The records that Redpanda has written. Its keys have the offset that the writer expected, as <c>seq</c>.
/// A record that arrived later has lost a race between two nodes, and does not count.</summary>
/// <remarks>A copy with new offsets moves all records, and closes the gaps of compaction. So <c>seq</c> minus the
/// offset is not always 0, but it never falls from one valid record to the next.</remarks>
internal sealed record NumberedRecords
{
    /// <summary>That difference for the last valid record.</summary>
    private long? Shift { get; init; }

    private ImmutableDictionary<string, ImmutableList<byte[]>> Keys { get; init; } =
        ImmutableDictionary<string, ImmutableList<byte[]>>.Empty;

    /// <summary>Returns the other keys of the same thing. Compaction needs a tombstone for each.</summary>
    public IEnumerable<byte[]> KeysLike(JsonMap key) => Keys.GetValueOrDefault(NameOf(key), []);

    /// <param name="replaces">True if the record would change a version or an id. This decides about a first record
    /// that is late, which may also be a copy behind other records.</param>
    public NumberedRecords After(SchemaRecord record, JsonMap key, Func<bool> replaces, out bool counts)
    {
        counts = true;
        if (record.Value is null)
        {
            return this with { Keys = Keys.Remove(NameOf(key)) };
        }

        if (key.Int("seq") - record.Offset is not { } shift)
        {
            return this;
        }

        counts = shift >= (Shift ?? 0) || (Shift is null && !replaces());
        return new NumberedRecords
        {
            Shift = counts ? shift : Shift,
            Keys = Keys.SetItem(NameOf(key), Keys.GetValueOrDefault(NameOf(key), []).Add(record.Key)),
        };
    }

    private static string NameOf(JsonMap key) =>
        $"{key.String("keytype")} {key.String("version")} {key.String("subject")}";
}
