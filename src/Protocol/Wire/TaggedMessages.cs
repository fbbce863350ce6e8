namespace KRaftSharp.Protocol;

/// <summary>Carries a message of our own as a tagged field of one of Kafka's, which Apache Kafka ignores.</summary>
public static class TaggedMessages
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_100;

    public static TaggedFields ToFields(IMessage message) => new() { { Tag, VersionPrefixCodec.Encode(message, 0) } };

    /// <summary>Returns null if the fields hold no valid message.</summary>
    public static T? Read<T>(TaggedFields? fields)
        where T : class, IMessage, new()
    {
        if (TaggedFields.DataOf(fields, Tag) is not { Length: > 0 } bytes)
        {
            return null;
        }

        T message = new();
        return VersionPrefixCodec.TryDecodeLenient(bytes.ToArray(), message, out _, out _) ? message : null;
    }
}
