using System.Globalization;
using System.Text;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Checkpoints;

/// <summary>Kafka's checkpoint file format: a version line (0), a count line, then one line per entry.</summary>
internal static class CheckpointText
{
    private const int Version = 0;

    public static byte[] Format<T>(IReadOnlyCollection<T> entries, Action<StringBuilder, T> appendLine)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{Version}\n{entries.Count}\n");
        foreach (T entry in entries)
        {
            appendLine(text, entry);
            text.Append('\n');
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <summary>Returns the fields of each entry, or null if the file is missing or malformed.</summary>
    public static List<string[]>? TryRead(IStorage storage, string path, int fieldCount) =>
        storage.FileExists(path) ? TryParse(storage.ReadAllBytes(path), fieldCount) : null;

    /// <summary>Returns the fields of each entry, or null if the bytes are malformed.</summary>
    public static List<string[]>? TryParse(byte[] bytes, int fieldCount)
    {
        string[] lines = Encoding.UTF8.GetString(bytes).Split('\n');
        if (lines.Length < 2 || CheckpointSeal.IsBroken(bytes)
            || !int.TryParse(lines[0].Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out int version)
            || version != Version
            || !int.TryParse(lines[1].Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            || lines.Length - 3 < count) // a last line without its end may lack digits
        {
            return null;
        }

        List<string[]> entries = [];
        foreach (string line in lines.AsSpan(2, count))
        {
            string[] fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (fields.Length != fieldCount)
            {
                return null;
            }

            entries.Add(fields);
        }

        return entries;
    }
}
