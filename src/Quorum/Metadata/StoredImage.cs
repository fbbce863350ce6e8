using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The metadata that a node has on its disk, read without a lock and without changing a file.</summary>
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

    /// <summary>Reads only the dynamic broker configs and the SCRAM users, which a node needs before it can reach the
    /// quorum. The image is empty if there is no metadata or it cannot be read: the quorum's start names and repairs
    /// such damage.</summary>
    /// <param name="directory">metadata.log.dir.</param>
    public static MetadataImage ReadConfigsAndUsers(IStorage storage, string directory)
    {
        IMetadataRecord[] wanted =
        [
            new ConfigRecord(), new UserScramCredentialRecord(), new RemoveUserScramCredentialRecord(),
            new BeginTransactionRecord(), new EndTransactionRecord(), new AbortTransactionRecord(),
        ];
        MetadataDelta delta = new(MetadataImage.Empty);
        MetadataTransaction transaction = new();
        try
        {
            short[] types = Array.ConvertAll(wanted, static record => record.RecordKey);
            LogPoint end = MetadataFolder.ReplayOnly(types, storage, directory, records =>
            {
                foreach (IMetadataRecord record in records)
                {
                    if (record is not ConfigRecord { ResourceType: not (sbyte)ConfigResourceType.Broker })
                    {
                        transaction.Replay(record, delta);
                    }
                }
            });
            return delta.Apply(end, timestampMs: -1);
        }
        catch (Exception error) when (error is InvalidDataException or StorageException or InvariantViolationException)
        {
            return MetadataImage.Empty;
        }
    }
}
