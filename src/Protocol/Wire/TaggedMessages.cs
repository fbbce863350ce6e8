namespace KRaftSharp.Protocol;

/// <summary>Carries a message of our own as a tagged field of one of Kafka's, which Apache Kafka ignores.</summary>
public static class TaggedMessages
{
    /// <summary>The tag of mirrors, whose messages share their requests with other messages.</summary>
    public const int MirrorTag = Tag + 100;

    public const int RestoreTag = Tag + 101;

    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_100;

    public static TaggedFields ToFields(IMessage message, int tag = Tag) =>
        new() { { tag, VersionPrefixCodec.Encode(message, 0) } };

    public static bool Has(TaggedFields? fields, int tag) => !TaggedFields.DataOf(fields, tag).IsEmpty;

    /// <summary>Returns null if the fields hold no valid message. Its byte fields are slices of a copy.</summary>
    public static T? Read<T>(TaggedFields? fields, int tag = Tag)
        where T : class, IMessage, new()
    {
        if (TaggedFields.DataOf(fields, tag) is not { Length: > 0 } bytes)
        {
            return null;
        }

        T message = new();
        return VersionPrefixCodec.TryDecodeLenient(bytes.ToArray(), message, out _, out _) ? message : null;
    }
}
