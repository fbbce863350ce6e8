using System.Text;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Mirror.Connections;

/// <summary>The client properties with which a mirror logs in to its source cluster, and the content of each file that
/// they name. All of it is secret, so this is a class: a C# record would print its members.</summary>
internal sealed class SourceLogin(Dictionary<string, string> properties, Dictionary<string, byte[]> files)
{
    /// <summary>The limit for the size of a serialized login. Every node keeps every login in its metadata.</summary>
    public const int MaxBytes = 1024 * 1024;

    public Dictionary<string, string> Properties => properties;

    /// <summary>The files by the paths that the properties have.</summary>
    public Dictionary<string, byte[]> Files => files;

    /// <summary>Makes a login from a properties file, on the user's machine. It resolves the variables of the config
    /// providers that the file itself declares, and reads the files that it names. Variables of other providers stay in
    /// the values, for the nodes to resolve.</summary>
    /// <param name="warn">Receives the error of a file. A node rejects the login if it needs that file.</param>
    /// <exception cref="ConfigProviderException">A provider cannot read a value.</exception>
    public static SourceLogin Read(IReadOnlyDictionary<string, string> written, Action<string> warn)
    {
        Dictionary<string, string> properties = ConfigVariables.Resolve(written, ProcessSources.Instance)
            .Where(one => !ConfigVariables.IsProviderKey(one.Key)).ToDictionary();
        Dictionary<string, byte[]> files = [];

        // This only visits each path. The paths stay as they are, because they are the keys of the files.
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
