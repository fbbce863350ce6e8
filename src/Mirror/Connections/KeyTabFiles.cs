using System.Security.Cryptography;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Mirror.Connections;

/// <summary>Gives the keytab of a mirror's login a path that the Kerberos library can open. The file is deleted at once
/// and stays open, so it is reached through /proc and ends with the process. Thread-safe.</summary>
internal static class KeyTabFiles
{
    private static readonly Dictionary<string, FileStream> ByHash = [];

    /// <exception cref="SecurityConfigException">The system is not Linux, or has no folder for temporary files.
    /// </exception>
    public static string PathOf(byte[] keyTab)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new SecurityConfigException("a node can use a keytab only on Linux");
        }

        string hash = Convert.ToHexString(SHA256.HashData(keyTab));
        lock (ByHash)
        {
            FileStream file = ByHash[hash] = ByHash.GetValueOrDefault(hash) ?? Create(keyTab);
            string path = $"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}";
            MemoryFiles.Add(path, keyTab);
            return path;
        }
    }

    private static FileStream Create(byte[] keyTab)
    {
        try
        {
            string path = Path.GetTempFileName(); // only its owner may read it
            FileStream file = new(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            BusyFiles.Delete(path);
            file.Write(keyTab);
            return file;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SecurityConfigException($"a keytab needs a writable TMPDIR: {error.Message}", error);
        }
    }
}
