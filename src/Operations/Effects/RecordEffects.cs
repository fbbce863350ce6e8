namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of writing records.</summary>
internal static class RecordEffects
{
    /// <summary>Warns of a key or value without a schema id, in a topic that has a subject for it.</summary>
    public static Effect OfPlainData(string topic, bool isKey, string subject) => Effect.Notice(
        $"The {(isKey ? "key" : "value")} has no schema, but topic '{topic}' has the subject "
        + $"'{subject}'. Consumers that expect a schema fail at such a record"
        + (isKey ? ", and it neither replaces nor deletes a key with a schema." : "."));

    /// <summary>Warns of a tombstone in a topic that is not compacted.</summary>
    public static Effect OfIdleTombstone(string topic) => Effect.Notice(
        $"Topic '{topic}' is not compacted, so the old values of the key stay until its retention deletes them. "
        + "A tombstone removes them only with cleanup.policy=compact.");
}
