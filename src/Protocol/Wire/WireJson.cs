using System.Globalization;
using System.Text.Json;

namespace KRaftSharp.Protocol;

/// <summary>Writes values that have no native JSON form, in the format of Kafka's tools.</summary>
internal static class WireJson
{
    public static void WriteBytes(Utf8JsonWriter json, string name, ReadOnlyMemory<byte>? value)
    {
        if (value is { } bytes)
        {
            json.WriteBase64String(name, bytes.Span);
        }
        else
        {
            json.WriteNull(name);
        }
    }

    /// <summary>Writes a number, or a string for NaN and infinity.</summary>
    public static void WriteDouble(Utf8JsonWriter json, string name, double value)
    {
        if (double.IsFinite(value))
        {
            json.WriteNumber(name, value);
        }
        else
        {
            json.WriteString(name, value.ToString(CultureInfo.InvariantCulture)); // NaN, Infinity or -Infinity
        }
    }

    public static void WriteList<T, TElement>(Utf8JsonWriter json, string name, List<T>? list)
        where TElement : struct, IWireElement<T>
    {
        if (StartList(json, name, list))
        {
            foreach (T item in WireLists.Span(list))
            {
                TElement.WriteJson(json, item);
            }

            json.WriteEndArray();
        }
    }

    /// <summary>Starts an array, or writes null and returns false.</summary>
    public static bool StartList<T>(Utf8JsonWriter json, string name, List<T>? list)
    {
        if (list is null)
        {
            json.WriteNull(name);
            return false;
        }

        json.WriteStartArray(name);
        return true;
    }
}
