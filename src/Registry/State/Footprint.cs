using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>Estimates the memory of JSON values.</summary>
internal static class Footprint
{
    /// <summary>The memory that one entry of <c>RegistryState</c> needs in addition to its texts, including its places
    /// in the indexes.</summary>
    public const int EntryBytes = 768;

    private const int ObjectBytes = 32;
    private const int MapBytes = 160;

    public static long Of(object? value) => value switch
    {
        null => 0,
        string text => ObjectBytes + (sizeof(char) * (long)text.Length),
        JsonNumber number => Of(number.Text),
        JsonMap map => MapBytes + map.Sum(entry => ObjectBytes + Of(entry.Key) + Of(entry.Value)),
        IReadOnlyList<object?> items => ObjectBytes + items.Sum(item => IntPtr.Size + Of(item)),
        _ => ObjectBytes,
    };
}
