using System.Text.Json;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>Writes long strings in segments. For a string that is written at once, the JSON writer reserves six times
/// its size, in case each character needs an escape.</summary>
internal static class JsonSegments
{
    private const int SegmentBytes = 8 * 1024;

    /// <summary>Writes the next segment of a string, and returns its length.</summary>
    /// <param name="rest">The bytes that have not been written yet.</param>
    public static int WriteSegment(this Utf8JsonWriter json, ReadOnlySpan<byte> rest, bool asBase64)
    {
        int length = Math.Min(rest.Length, SegmentBytes);
        if (asBase64)
        {
            json.WriteBase64StringSegment(rest[..length], length == rest.Length);
        }
        else
        {
            json.WriteStringValueSegment(rest[..length], length == rest.Length);
        }

        return length;
    }

    public static void WriteSegments(this Utf8JsonWriter json, ReadOnlySpan<byte> bytes, bool asBase64)
    {
        do
        {
            bytes = bytes[json.WriteSegment(bytes, asBase64)..];
        }
        while (!bytes.IsEmpty);
    }
}
