namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The parts of an event that decide whether two events are equal. The key and the value are in Base64.
/// </summary>
internal sealed record EventContent(string Topic, string? Key, string? Value)
{
    public static EventContent Of(KafkaOutboxRow row) => new(row.Topic, TextOf(row.Key), TextOf(row.Value));

    private static string? TextOf(byte[]? bytes) => bytes is null ? null : Convert.ToBase64String(bytes);
}
