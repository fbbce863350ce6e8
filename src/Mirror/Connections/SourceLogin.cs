using System.Text;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Mirror.Connections;

/// <summary>The client properties for a source, with the content of each file that they name. All of it is secret, so
/// this is no record, which would print its members.</summary>
internal sealed class SourceLogin(Dictionary<string, string> properties, Dictionary<string, byte[]> files)
{
    /// <summary>The limit for its JSON. Every node keeps every login in its metadata.</summary>
    public const int MaxBytes = 1024 * 1024;

    public Dictionary<string, string> Properties => properties;

    /// <summary>The files by the paths that the properties have.</summary>
    public Dictionary<string, byte[]> Files => files;

    /// <summary>Completes a properties file on the user's machine: applies its own config providers, and reads its
    /// files. Other variables stay, for the providers of the nodes.</summary>
    /// <param name="warn">Receives the error of a file. A node rejects the login if it needs that file.</param>
    /// <exception cref="ConfigProviderException">A provider cannot read a value.</exception>
    public static SourceLogin Read(IReadOnlyDictionary<string, string> written, Action<string> warn)
    {
        Dictionary<string, string> properties = ConfigVariables.Resolve(written, ProcessSources.Instance)
            .Where(one => !ConfigVariables.IsProviderKey(one.Key)).ToDictionary();
        Dictionary<string, byte[]> files = [];
        LoginPaths.Replace(properties, (key, path) =>
        {
            try
            {
                files[path] = key == LoginPaths.AuthorityKey
                    ? Encoding.UTF8.GetBytes(KeyStores.ReadFileOrFolder(path))
                    : KeyStores.ReadFile(path);
            }
            catch (Exception error)
                when (error is SecurityConfigException or IOException or UnauthorizedAccessException)
            {
                warn($"cannot read {key} {path}: {error.Message}");
            }

            return path;
        });
        return new SourceLogin(properties, files);
    }
}
