using System.Collections.Immutable;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>Decides which records count in a <c>_schemas</c> topic that Redpanda has written. Redpanda puts the offset
/// that the writer expected into each key, as <c>seq</c>. A record with <c>seq</c> 7 at offset 8 has lost a race
/// between two nodes, and does not count.</summary>
/// <remarks>If the topic was copied, its records have new offsets, and the gaps of compaction are closed. So the shift,
/// <c>seq</c> minus the offset, is not always 0. But it never falls from one valid record to the next.</remarks>
internal sealed record NumberedRecords
{
    /// <summary>The shift of the last valid record, or null before the first.</summary>
    private long? Shift { get; init; }

    private ImmutableDictionary<string, ImmutableList<byte[]>> Keys { get; init; } =
        ImmutableDictionary<string, ImmutableList<byte[]>>.Empty;

    /// <summary>Returns the stored keys with the same type, subject and version as this one. Each has its own
    /// <c>seq</c>, so compaction needs a tombstone for each.</summary>
    public IEnumerable<byte[]> KeysLike(JsonMap key) => Keys.GetValueOrDefault(NameOf(key), []);

    /// <summary>Returns the state after a record, and tells in <c>counts</c> whether the record is valid.</summary>
    /// <param name="replaces">True if the record would change a version or an id. Asked only about a negative shift
    /// before any valid record: that record may have lost a race, or may have been copied into a topic that had records
    /// already. It counts if it replaces nothing.</param>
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
