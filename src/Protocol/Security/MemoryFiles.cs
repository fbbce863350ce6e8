using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace KRaftSharp.Protocol.Security;

/// <summary>Keystores and keys that exist only in this process's memory, under paths that <see cref="KeyStores"/> reads
/// like files. A mirror needs them: its credentials come from the user's machine, and must work on every broker without
/// a file on its disk. Thread-safe.</summary>
public static class MemoryFiles
{
    private const string Folder = "/held-in-memory/";

    private static readonly ConcurrentDictionary<string, byte[]> Contents = new(StringComparer.Ordinal);

    /// <summary>Returns a path that no other caller has or can guess.</summary>
    public static string NewPath() => Folder + RandomNumberGenerator.GetHexString(32);

    public static void Add(string path, byte[] content) => Contents[path] = content;

    public static void Remove(string path) => Contents.TryRemove(path, out _);

    /// <summary>Returns null for the path of an ordinary file.</summary>
    /// <exception cref="IOException">The path is from <see cref="NewPath"/>, and has no content.</exception>
    internal static byte[]? Find(string path) =>
        Contents.TryGetValue(path, out byte[]? content) || !path.StartsWith(Folder, StringComparison.Ordinal)
            ? content
            : throw new IOException("the file was not sent with the credentials, and nodes read none of their own");
}
