using System.Text.Json;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>One event of the stream. Its data is JSON on one line.</summary>
internal sealed class ServerEvent
{
    private readonly Lazy<byte[]> _data;
    private readonly IReadOnlyList<MetadataEntry> _entries = [];

    public ServerEvent(string name, byte[] data) => (Name, Bytes, _data) = (name, data.Length, new(data));

    // The JSON is made only when the first subscriber reads the event. This constructor runs in a callback of the
    // quorum, which must not be delayed by that work.
    private ServerEvent(IReadOnlyList<MetadataEntry> entries, long bytes) =>
        (Name, Bytes, _entries, _data) = ("metadata", bytes, entries, new(() => JsonOf(entries)));

    public string Name { get; }

    /// <summary>An estimate of the memory that the event keeps.</summary>
    public long Bytes { get; }

    /// <summary>Divides committed entries into events, each about as large as the largest entry can be.</summary>
    public static IEnumerable<ServerEvent> Of(IEnumerable<MetadataEntry> entries)
    {
        List<MetadataEntry> part = [];
        long bytes = 0;
        foreach (MetadataEntry entry in entries)
        {
            part.Add(entry);
            bytes += entry.Bytes;
            if (bytes >= MetadataTail.MaxEntryBytes)
            {
                yield return new ServerEvent(part, bytes);
                (part, bytes) = ([], 0);
            }
        }

        if (part.Count > 0)
        {
            yield return new ServerEvent(part, bytes);
        }
    }

    /// <summary>Returns the data without the records that a caller may not see.</summary>
    public byte[] DataFor(AdminCaller caller, TopicsImage topics) =>
        _entries.All(entry => entry.IsVisibleTo(caller, topics))
            ? _data.Value
            : JsonOf(_entries.Where(entry => entry.IsVisibleTo(caller, topics)));

    private static byte[] JsonOf(IEnumerable<MetadataEntry> entries) => JsonSerializer.SerializeToUtf8Bytes(
        [.. entries.Select(entry => entry.View())], AdminJson.Default.IReadOnlyListMetadataRecordData);
}
