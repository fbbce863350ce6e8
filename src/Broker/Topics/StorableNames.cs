using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Broker.Topics;

/// <summary>Knows the names of topics whose folders this node's disk cannot hold. Thread-safe.</summary>
/// <remarks>On the usual disks of Windows and macOS, the folder Orders-0 is the folder orders-0. A topic with such a
/// name would stay offline, so its creation is refused instead. The node takes its own disk for that of the others.
/// </remarks>
/// <param name="directory">A formatted log directory.</param>
internal sealed class StorableNames(IStorage storage, string directory)
{
    private readonly bool _ignoresCase =
        storage.FileExists($"{directory}/{MetaProperties.FileName.ToUpperInvariant()}");

    /// <summary>Returns the reason why a new topic cannot have a name, or null.</summary>
    /// <param name="topics">The names of the other topics. They are only read on a disk that ignores case.</param>
    public string? RefusalOf(string name, IEnumerable<string> topics)
    {
        if (storage.IsDeviceName($"{name}-0"))
        {
            return $"this version of Windows cannot store '{name}', because the part before its first dot names a "
                + "device";
        }

        return _ignoresCase && topics.FirstOrDefault(IsTwin) is { } twin
            ? $"this disk ignores case, so it cannot store '{name}' beside the topic '{twin}'"
            : null;

        bool IsTwin(string other) => other.Equals(name, StringComparison.OrdinalIgnoreCase);
    }
}
