using System.Globalization;
using System.Text;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Checkpoints;

/// <summary>The file meta.properties of a log directory (KIP-858).</summary>
public sealed record MetaProperties(string ClusterId, int NodeId, Uuid DirectoryId)
{
    public const string FileName = "meta.properties";

    private const string LogIdKey = "kraftsharp.log.directory.id";

    /// <summary>True for version 0, which a broker keeps after its migration to KRaft (KIP-866). Before Kafka 2.4,
    /// its cluster id is empty.</summary>
    public bool IsFromZooKeeper { get; init; }

    /// <summary>The id with which the broker registers this directory. It differs from <see cref="DirectoryId"/> if a
    /// list of initial voters has chosen that one. The same list also formats the disk that replaces a lost one, and
    /// the controller notices empty replicas only by a new id.</summary>
    public Uuid LogDirectoryId { get => field.IsZero ? DirectoryId : field; init; }

    /// <summary>Reads the file. Returns null if it does not exist.</summary>
    /// <exception cref="FormatException">A required property is missing or invalid.</exception>
    public static MetaProperties? Read(IStorage storage, string directory)
    {
        string path = $"{directory}/{FileName}";
        if (!storage.FileExists(path))
        {
            return null;
        }

        Dictionary<string, string> values = PropertyFile.Read(storage, path);
        string version = values.GetValueOrDefault("version", "missing");
        if (version is not ("0" or "1"))
        {
            throw new FormatException($"{path}: version must be 0 or 1, it is {version}");
        }

        bool isFromZooKeeper = version == "0";
        if (!values.TryGetValue("cluster.id", out string? clusterId) && !isFromZooKeeper)
        {
            throw new FormatException($"{path}: cluster.id is missing");
        }

        string idKey = isFromZooKeeper ? "broker.id" : "node.id";
        if (!int.TryParse(
            values.GetValueOrDefault(idKey), NumberStyles.None, CultureInfo.InvariantCulture, out int nodeId))
        {
            throw new FormatException($"{path}: {idKey} must be a number");
        }

        return new MetaProperties(clusterId ?? "", nodeId, IdOf("directory.id"))
        {
            IsFromZooKeeper = isFromZooKeeper,
            LogDirectoryId = IdOf(LogIdKey),
        };

        Uuid IdOf(string key) => Uuid.TryParse(values.GetValueOrDefault(key, $"{Uuid.Zero}"), out Uuid id)
            ? id
            : throw new FormatException($"{path}: {key} is not a valid UUID: {values[key]}");
    }

    public void Write(IStorage storage, string directory)
    {
        var text = new StringBuilder();
        text.Append("#\n");
        text.Append(CultureInfo.InvariantCulture, $"cluster.id={PropertyFile.Escape(ClusterId)}\n");
        if (!DirectoryId.IsZero)
        {
            text.Append(CultureInfo.InvariantCulture, $"directory.id={DirectoryId}\n");
        }

        text.Append(LogDirectoryId == DirectoryId ? "" : $"{LogIdKey}={LogDirectoryId}\n");
        text.Append(CultureInfo.InvariantCulture, $"node.id={NodeId}\n");
        text.Append("version=1\n");
        storage.WriteAtomically($"{directory}/{FileName}", Encoding.UTF8.GetBytes(text.ToString()));
    }
}
