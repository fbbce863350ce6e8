using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The metadata that a node has on its disk, for a command that must not disturb the node.</summary>
public static class StoredImage
{
    /// <param name="directory">metadata.log.dir.</param>
    /// <exception cref="InvalidDataException">A record cannot be read.</exception>
    public static MetadataImage Read(IStorage storage, string directory)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        MetadataTransaction transaction = new();
        MetadataFolder.Replay(storage, directory, records =>
        {
            foreach (IMetadataRecord record in records)
            {
                transaction.Replay(record, delta);
            }
        });
        return delta.Apply(default, timestampMs: -1);
    }
}
