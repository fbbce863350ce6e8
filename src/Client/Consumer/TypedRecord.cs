namespace KRaftSharp.Client.Consumer;

/// <summary>A record whose key and value have been deserialized.</summary>
/// <param name="Raw">The original record, with its offset, timestamp, headers and bytes.</param>
public sealed record TypedRecord<TKey, TValue>(TKey Key, TValue Value, ConsumerRecord Raw)
{
    /// <inheritdoc cref="ConsumerRecord.Call"/>
    public HandlerCall Call => Raw.Call;
}
