using System.Globalization;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Client.Hosting;

/// <summary>The configs of a share group that a queue worker depends on. The defaults are Kafka's.</summary>
/// <param name="Window">The number of offsets that the broker delivers beyond the oldest unfinished one.</param>
/// <param name="DeadLetterTopic">Null if the group names none.</param>
internal sealed record ShareGroupSettings(
    int Attempts = 5, int Window = 2000, string? DeadLetterTopic = null, bool StartsAtEnd = false)
{
    public CrashRule Crashes => new(Attempts);

    public static ShareGroupSettings From(IReadOnlyList<ConfigEntry> configs)
    {
        ShareGroupSettings defaults = new();
        return new(
            Number("share.delivery.count.limit") ?? defaults.Attempts,
            Number("share.partition.max.record.locks") ?? defaults.Window,
            Text("errors.deadletterqueue.topic.name") is { Length: > 0 } topic ? topic : null,
            Text("share.auto.offset.reset") is null or "latest");

        string? Text(string name) => configs.FirstOrDefault(entry => entry.Name == name)?.Value;

        int? Number(string name) => int.TryParse(Text(name), CultureInfo.InvariantCulture, out int it) ? it : null;
    }
}
