using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Log.Checkpoints;

/// <summary>Reads and escapes the Java properties files of a log directory.</summary>
internal static class PropertyFile
{
    /// <summary>Returns the trimmed values; none if the file is malformed.</summary>
    public static Dictionary<string, string> Read(IStorage storage, string path)
    {
        try
        {
            return PropertyText.Parse(ByteOrderMark.Decode(storage.ReadAllBytes(path)))
                .ToDictionary(static pair => pair.Key, static pair => pair.Value.Trim());
        }
        catch (FormatException)
        {
            return [];
        }
    }

    public static string Escape(string value) =>
        string.Concat(value.Select(static c => c is < ' ' or > '~' or '\\' ? $"\\u{(int)c:X4}" : $"{c}"));
}
