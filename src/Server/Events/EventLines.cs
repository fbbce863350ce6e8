using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Broker.Events;

namespace KRaftSharp.Server.Events;

/// <summary>The format of the <see cref="EventJournal"/>: one JSON object in each line.</summary>
internal static class EventLines
{
    private const byte Newline = (byte)'\n';

    public static byte[] Format(IEnumerable<KeptEvent> entries)
    {
        using MemoryStream bytes = new();
        foreach (KeptEvent entry in entries)
        {
            JsonSerializer.Serialize(bytes, entry, EventLinesJson.Default.KeptEvent);
            bytes.WriteByte(Newline);
        }

        return bytes.ToArray();
    }

    /// <summary>Skips the lines that a crash has cut off or that are corrupt. The history is then complete only from
    /// the next event on, and the result says so.</summary>
    public static List<KeptEvent> Parse(ReadOnlySpan<byte> bytes)
    {
        List<KeptEvent> entries = [];
        bool followsGap = false;
        foreach (Range line in bytes.Split(Newline))
        {
            if (TryParse(bytes[line]) is not { } entry)
            {
                followsGap = true;
                continue;
            }

            if (followsGap && entry.Event is { } next)
            {
                entries.Add(new KeptEvent(next.TimeMs));
                followsGap = false;
            }

            entries.Add(entry);
        }

        return entries;
    }

    private static KeptEvent? TryParse(ReadOnlySpan<byte> line)
    {
        try
        {
            return line.IsEmpty ? null : JsonSerializer.Deserialize(line, EventLinesJson.Default.KeptEvent);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KeptEvent))]
internal sealed partial class EventLinesJson : JsonSerializerContext;
