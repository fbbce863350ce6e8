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
    private static readonly short ConfigKey = KeyOf(new ConfigRecord());

    private static readonly short[] OtherKeys =
    [
        KeyOf(new UserScramCredentialRecord()), KeyOf(new RemoveUserScramCredentialRecord()),
        KeyOf(new BeginTransactionRecord()), KeyOf(new EndTransactionRecord()), KeyOf(new AbortTransactionRecord()),
    ];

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
        MetadataDelta delta = new(MetadataImage.Empty);
        MetadataTransaction transaction = new();
        try
        {
            LogPoint end = MetadataFolder.ReplayOnly(IsConfigOrUser, storage, directory, records =>
            {
                foreach (IMetadataRecord record in records)
                {
                    transaction.Replay(record, delta);
                }
            });
            return delta.Apply(end, timestampMs: -1);
        }
        catch (Exception error) when (error is InvalidDataException or StorageException or InvariantViolationException)
        {
            return MetadataImage.Empty;
        }
    }

    private static short KeyOf(IMetadataRecord record) => record.RecordKey;

    // A record begins with one byte each for its frame, type and version, and a ConfigRecord then has its resource
    // type. Decoding the configs of all topics only to drop them would slow a start with a long log.
    private static bool IsConfigOrUser(ReadOnlySpan<byte> record) => record is [_, var key, _, var first, ..]
        && (key == ConfigKey ? first == (byte)ConfigResourceType.Broker : OtherKeys.AsSpan().Contains(key));
}
