using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The objects that we keep beside the segments, in a folder that Aiven's plugin never reads.</summary>
/// <param name="prefix">The start of all keys of the cluster.</param>
public sealed class OwnObjects(IObjectStore store, string prefix)
{
    public const string Folder = "kraftsharp/";
    public const string ClusterId = Folder + "cluster-id";

    private const int MaxTextBytes = 128;
    private const int UsualDescriptionBytes = 8192;
    private const int MaxDescriptionBytes = 64 << 20;
    private const int HashBytes = 16;

    public string ClusterIdKey => prefix + ClusterId;

    public string CatalogIdKey => prefix + Folder + "catalog-id";

    /// <summary>The folder of the tokens that show which cluster owns the store (<c>OwnerToken</c>).</summary>
    public string Tokens => prefix + Folder + "owner/";

    /// <summary>The folder with each partition's <c>LogDescription</c>, and with its hold: an object that pauses remote
    /// retention.</summary>
    public string Topics => prefix + Folder + "topics/";

    /// <summary>The folder of the marks: small objects which prove that a user has deleted a topic or a partition, so
    /// that its segments may be deleted too.</summary>
    public string Deletions => prefix + Folder + "deleted/";

    /// <summary>Returns a token without its content, or null for any other key.</summary>
    public OwnerToken? TokenOf(string key) =>
        key.StartsWith(Tokens, StringComparison.Ordinal) ? OwnerToken.Named(key[Tokens.Length..]) : null;

    /// <summary>Returns the key of a partition's <see cref="LogDescription"/>.</summary>
    public string DescriptionOf(RemotePartition partition) => FolderOf(partition) + "description";

    /// <summary>Returns the key of the mark that forbids deleting a partition's segments.</summary>
    public string HoldOf(RemotePartition partition) => FolderOf(partition) + "hold";

    /// <summary>Returns the key of the mark of a deleted topic, or of one stray partition.</summary>
    /// <remarks>It is a hash, so that a search for a deleted topic's name or id finds nothing.</remarks>
    public string DeletionOf(Uuid topicId, int? partition = null) => Deletions + Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{topicId}/{partition}"))),
        0, HashBytes);

    /// <summary>Returns the keys of the marks of which each proves that a partition was deleted.</summary>
    public string[] DeletionsOf(RemotePartition partition) =>
        [DeletionOf(partition.TopicId), DeletionOf(partition.TopicId, partition.Index)];

    /// <summary>Returns the partition of a segment's object, a description or a hold; null for any other key.</summary>
    public RemotePartition? PartitionOf(string key)
    {
        if (ObjectNames.TryParse(key, prefix, out ObjectName name))
        {
            return new RemotePartition(name.Topic, name.TopicId, name.Partition);
        }

        return ObjectNames.PartitionOf(key, Topics) is { } found
            && (key == DescriptionOf(found) || key == HoldOf(found))
                ? found
                : null;
    }

    public Task MarkAsync(string key, CancellationToken cancellation) =>
        store.WriteAsync(key, new BytesContent("\n"u8.ToArray()), cancellation);

    public async Task<bool> IsHeldAsync(RemotePartition partition, CancellationToken cancellation) =>
        await ReadTextAsync(HoldOf(partition), cancellation) is not null;

    /// <summary>Returns null if the description is missing or damaged.</summary>
    public async Task<LogDescription?> ReadDescriptionAsync(RemotePartition partition, CancellationToken cancellation)
    {
        try
        {
            byte[] bytes = new byte[UsualDescriptionBytes];
            ObjectRead read = await store.ReadAsync(DescriptionOf(partition), 0, bytes, cancellation);
            if (read.Size is > UsualDescriptionBytes and <= MaxDescriptionBytes)
            {
                // With room to spare, because the leader can replace it meanwhile.
                bytes = new byte[2 * read.Size];
                read = await store.ReadAsync(DescriptionOf(partition), 0, bytes, cancellation);
            }

            return LogDescription.TryParse(bytes.AsSpan(0, read.Count));
        }
        catch (ObjectStoreException error) when (error.Error is ObjectStoreError.Missing or ObjectStoreError.Damaged)
        {
            return null;
        }
    }

    /// <summary>Returns the text of a small object, or null if it is missing.</summary>
    public async Task<string?> ReadTextAsync(string key, CancellationToken cancellation)
    {
        byte[] bytes = new byte[MaxTextBytes];
        try
        {
            ObjectRead read = await store.ReadAsync(key, 0, bytes, cancellation);

            // An operator's editor can add a byte order mark and a line end.
            return string.Concat(Encoding.UTF8.GetString(bytes, 0, read.Count)
                .Where(static letter => letter != '\uFEFF' && !char.IsControl(letter))).Trim();
        }
        catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Missing)
        {
            return null;
        }
    }

    private string FolderOf(RemotePartition partition) =>
        ObjectNames.FolderOf(Topics, partition.Topic, partition.TopicId, partition.Index);
}
