using System.Text;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>Prints a large response in small pieces, so that the texts of the state are never copied whole.</summary>
internal sealed class ResponseChunks
{
    /// <summary>The <see cref="Footprint"/> up to which a value is printed at once.</summary>
    public const int MaxWholeBytes = 32 * 1024;

    private const int SliceLength = 2048;

    private readonly byte[] _slice = new byte[Encoding.UTF8.GetMaxByteCount(SliceLength)];
    private readonly JsonOutput _quoted = new();

    /// <summary>Returns the pieces of a JSON value, or of a string as it is. Each is valid until the next.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Of(object value) =>
        value is string text ? new ResponseChunks().Slices(text) : new ResponseChunks().Print(value);

    private static ReadOnlyMemory<byte> Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private IEnumerable<ReadOnlyMemory<byte>> Print(object? value) => value switch
    {
        _ when Footprint.Of(value) <= MaxWholeBytes => [Bytes(JsonText.Print(value))],
        string text => Slices(text).Select(Escape).Prepend(Bytes("\"")).Append(Bytes("\"")),
        JsonMap map =>
            Join("{", map.Select(entry => Print(entry.Key).Append(Bytes(":")).Concat(Print(entry.Value))), "}"),
        _ => Join("[", ((IReadOnlyList<object?>)value!).Select(Print), "]"),
    };

    private static IEnumerable<ReadOnlyMemory<byte>> Join(
        string start, IEnumerable<IEnumerable<ReadOnlyMemory<byte>>> items, string end) =>
        items.SelectMany((item, index) => item.Prepend(Bytes(index == 0 ? start : ","))).Append(Bytes(end));

    private IEnumerable<ReadOnlyMemory<byte>> Slices(string text)
    {
        for (int start = 0, end; start < text.Length; start = end)
        {
            end = Math.Min(start + SliceLength, text.Length);
            end -= end < text.Length && char.IsHighSurrogate(text[end - 1]) ? 1 : 0;
            yield return _slice.AsMemory(0, Encoding.UTF8.GetBytes(text, start, end - start, _slice, 0));
        }
    }

    private ReadOnlyMemory<byte> Escape(ReadOnlyMemory<byte> utf8)
    {
        _quoted.Clear();
        _quoted.String(utf8.Span);
        return _quoted.Written[1..^1];
    }
}
