using System.Globalization;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.State;

/// <summary>The offset at which each partition of a mirror stopped following its source, in a promotion or a failover.
/// It must be stored, because both logs can grow afterwards. It is one of the <c>MirrorNotes</c>, under the topic's
/// name, so it outlasts the topic.</summary>
internal static class SwitchEnds
{
    private const int NotesPerRequest = 1000;

    public static long? Find(MirrorsImage image, string mirror, string topic, int partition) =>
        long.TryParse(image.NoteOf(mirror, KeyOf(topic, partition)), CultureInfo.InvariantCulture, out long end)
            ? end
            : null;

    /// <param name="reports">From leaders that copy nothing more, and have written nothing of their own.</param>
    /// <exception cref="MirrorException">The controller does not respond.</exception>
    public static async Task StoreAsync(
        MirrorServices services, string mirror, IEnumerable<CopyReportData.Report> reports)
    {
        IEnumerable<KeyValuePair<string, string?>> notes =
            from report in reports
            let topic = services.Image.Topics.ById.GetValueOrDefault(report.TopicId)
            where topic is not null
            select new KeyValuePair<string, string?>(KeyOf(topic.Name, report.PartitionIndex), $"{report.EndOffset}");
        foreach (KeyValuePair<string, string?>[] some in notes.Chunk(NotesPerRequest))
        {
            await services.Store.SetNotesAsync(mirror, some);
        }
    }

    private static string KeyOf(string topic, int partition) => $"end/{topic}/{partition}";
}
