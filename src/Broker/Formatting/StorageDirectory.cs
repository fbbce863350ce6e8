using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Formatting;

/// <summary>The contents of one configured directory before a start. Reading them changes nothing.</summary>
internal sealed class StorageDirectory
{
    public StorageDirectory(IStorage storage, string path)
    {
        Path = Absolute(path);
        FullPath = LogPaths.Normalize(path);
        try
        {
            Names = storage.ListDirectories(path);
            Properties = MetaProperties.Read(storage, Path);
            Manifest = DirectoryManifest.Read(storage, Path);
        }
        catch (StorageException error)
        {
            Failure = error.Kind == StorageErrorKind.NotFound ? null : error;
        }
        catch (FormatException error)
        {
            throw new NodeConfigException(
                $"{error.Message}. Correct the file, then run 'kraftsharp storage info --config FILE'.", error);
        }
    }

    /// <summary>The path that the node uses and reports.</summary>
    public string Path { get; }

    /// <summary>The path in a form that can be compared.</summary>
    public string FullPath { get; }

    /// <summary>The names of the subdirectories.</summary>
    public IReadOnlyList<string> Names { get; } = [];

    /// <summary>Null if the directory is not formatted or cannot be read.</summary>
    public MetaProperties? Properties { get; set; }

    public Dictionary<Uuid, string> Manifest { get; } = [];

    public StorageException? Failure { get; set; }

    public Uuid Id => Properties?.DirectoryId ?? Uuid.Zero;

    public bool IsUnformatted => Properties is null && Failure is null;

    public bool HasMetadataLog => Names.Contains(DirectoryNames.MetadataLog);

    public IEnumerable<string> Logs => Names.Where(static name => DirectoryNames.TryParse(name, out _));

    /// <summary>Spells a configured path as Kafka reports it: absolute, without repeated or trailing slashes.</summary>
    public static string Absolute(string path) =>
        (path.Length == 0 || (System.IO.Path.IsPathRooted(path) && !path.Contains("//", StringComparison.Ordinal))
            ? path
            : System.IO.Path.GetFullPath(path)).TrimEnd('/');
}
