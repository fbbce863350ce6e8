using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>Keeps segments in an object store, in the layout of Aiven's plugin for Kafka. Thread-safe.</summary>
/// <remarks>Every failure of the store or of an object is an <see cref="ObjectStoreException"/>.</remarks>
public sealed class SegmentStore(IObjectStore store, LayoutOptions options)
{
    private const int UsualManifestBytes = 4096;
    private const int MaxManifestBytes = 32 * 1024 * 1024;

    private static readonly string[] Endings = [ObjectNames.Manifest, ObjectNames.Indexes, ObjectNames.Log];

    /// <summary>Writes a segment's objects, and returns the custom metadata for its record, or null.</summary>
    public Task<byte[]?> UploadAsync(RemoteSegment segment, SealedSegment source, CancellationToken cancellation) =>
        UploadAsync(
            segment, new SegmentContent(source),
            [source.OffsetIndex, source.TimeIndex, source.ProducerSnapshot, source.EpochFile, source.TransactionIndex],
            cancellation);

    /// <summary>Returns the keys that a segment's objects can have.</summary>
    public IReadOnlyList<string> KeysOf(RemoteSegment segment) =>
    [
        .. new[] { StemOf(segment), ComputedStemOf(segment) }.Distinct()
            .SelectMany(static stem => Endings.Select(ending => stem + ending)),
    ];

    /// <summary>Tests that a listing shows all objects of a segment, with the sizes that its record has.</summary>
    /// <remarks>False is no proof of damage: only the manifest has the size of an encrypted or compressed one.
    /// </remarks>
    public bool IsShownBy(RemoteSegment segment, IReadOnlyDictionary<string, ObjectEntry> listing)
    {
        string stem = StemOf(segment);
        ObjectEntry[] entries = Array.ConvertAll(Endings, ending => listing.GetValueOrDefault(stem + ending));
        return Array.TrueForAll(entries, static entry => entry is { Size: > 0, IsArchived: false })
            && (CustomMetadata.Parse(segment.CustomMetadata).StoredBytes is { } bytes
                ? entries.Sum(static entry => entry.Size) == bytes
                : listing[stem + ObjectNames.Log].Size == segment.SizeBytes);
    }

    /// <summary>Deletes a segment's objects, also those of a cut-off upload.</summary>
    public Task DeleteAsync(RemoteSegment segment, CancellationToken cancellation) =>
        store.DeleteAsync(KeysOf(segment), cancellation);

    /// <summary>Reads a segment's manifest, and checks it against the segment's record.</summary>
    public async Task<StoredSegment> OpenAsync(RemoteSegment segment, CancellationToken cancellation)
    {
        string stem = StemOf(segment);
        string key = stem + ObjectNames.Manifest;
        try
        {
            ReadOnlyMemory<byte> json;
            try
            {
                json = await ReadManifestAsync(key, cancellation);
            }
            catch (ObjectStoreException error) when (stem != ComputedStemOf(segment)
                && error.Error is ObjectStoreError.Missing or ObjectStoreError.Denied)
            {
                // The plugin looks for the manifest under the current prefix, so a user may have moved it there.
                json = await ReadManifestAsync(key = ComputedStemOf(segment) + ObjectNames.Manifest, cancellation);
            }

            Manifest manifest = ManifestJson.Parse(json);
            return new StoredSegment(store, segment, stem, manifest, CipherOf(manifest.Encryption));
        }
        catch (InvalidDataException error)
        {
            throw StoreErrors.Of(ObjectStoreError.Damaged, store, "read", key, error.Message);
        }
    }

    /// <summary>Returns a segment as its manifest describes it, with the key pair if it is encrypted.</summary>
    public async Task<(RemoteSegment Segment, string? KeyId)> DescribeAsync(
        ObjectName name, CancellationToken cancellation)
    {
        string key = options.KeyPrefix + ObjectNames.PathOf(name) + ObjectNames.Manifest;
        try
        {
            ReadOnlyMemory<byte> json = await ReadManifestAsync(key, cancellation);
            return (ManifestJson.SegmentOf(json, name), ManifestJson.Parse(json).Encryption?.KeyId);
        }
        catch (InvalidDataException error)
        {
            throw StoreErrors.Of(ObjectStoreError.Damaged, store, "read", key, error.Message);
        }
    }

    /// <summary>Returns null if the manifest is missing or damaged.</summary>
    public async Task<RemoteSegment?> TryDescribeAsync(ObjectName name, CancellationToken cancellation)
    {
        try
        {
            return (await DescribeAsync(name, cancellation)).Segment;
        }
        catch (ObjectStoreException error) when (error.Error is ObjectStoreError.Missing or ObjectStoreError.Damaged)
        {
            return null;
        }
    }

    /// <summary>Returns the leader epochs from the log start at the upload to the segment's end.</summary>
    public async Task<EpochEntry[]> ReadEpochsAsync(RemoteSegment segment, CancellationToken cancellation)
    {
        StoredSegment stored = await OpenAsync(segment, cancellation);
        byte[] file = await stored.ReadIndexAsync(IndexKind.LeaderEpoch, cancellation);
        EpochEntry[] epochs = LeaderEpochCache.Parse(CheckpointText.TryParse(file, LeaderEpochCache.Fields) ?? []);
        return RemoteSegmentList.Empty.In(epochs, long.MaxValue).RangeOf(segment)?.EndOffset == segment.EndOffset
            ? epochs
            : throw Damaged(segment, "its leader epochs are not valid");
    }

    public async Task<SegmentState> ReadStateAsync(RemoteSegment segment, CancellationToken cancellation)
    {
        StoredSegment stored = await OpenAsync(segment, cancellation);
        return new SegmentState(
            await stored.ReadIndexAsync(IndexKind.ProducerSnapshot, cancellation),
            await stored.ReadIndexAsync(IndexKind.LeaderEpoch, cancellation));
    }

    /// <summary>Creates the error for a producer snapshot or an epoch file that is not valid.</summary>
    public ObjectStoreException Damaged(RemoteSegment segment, string detail) =>
        StoreErrors.Of(ObjectStoreError.Damaged, store, "read", StemOf(segment) + ObjectNames.Indexes, detail);

    /// <param name="indexes">The bytes of each <see cref="IndexKind"/>.</param>
    internal async Task<byte[]?> UploadAsync(
        RemoteSegment segment, IObjectContent log, ReadOnlyMemory<byte>[] indexes, CancellationToken cancellation)
    {
        SegmentUpload upload = new(segment, log, indexes, options);
        string stem = ComputedStemOf(segment);
        await store.WriteAsync(stem + ObjectNames.Log, upload.Log, cancellation);
        await store.WriteAsync(stem + ObjectNames.Indexes, upload.Indexes, cancellation);
        await store.WriteAsync(stem + ObjectNames.Manifest, upload.Manifest, cancellation);
        return upload.Metadata.ToBytes();
    }

    private string ComputedStemOf(RemoteSegment segment) => options.KeyPrefix + ObjectNames.PathOf(segment);

    /// <summary>Returns a segment's key without its ending. The names in its metadata override the computed ones.
    /// </summary>
    private string StemOf(RemoteSegment segment)
    {
        CustomMetadata custom = CustomMetadata.Parse(segment.CustomMetadata);
        return (custom.Prefix ?? options.KeyPrefix) + (custom.Path ?? ObjectNames.PathOf(segment));
    }

    private async Task<ReadOnlyMemory<byte>> ReadManifestAsync(string key, CancellationToken cancellation)
    {
        byte[] json = new byte[UsualManifestBytes];
        ObjectRead read = await store.ReadAsync(key, 0, json, cancellation);
        if (read.Size > read.Count && read.Count > 0)
        {
            json = read.Size <= MaxManifestBytes
                ? new byte[read.Size]
                : throw new InvalidDataException($"it has {read.Size} bytes");
            read = await store.ReadAsync(key, 0, json, cancellation);
        }

        return json.AsMemory(0, read.Count);
    }

    private ChunkCipher? CipherOf(Encryption? encryption)
    {
        if (encryption is null)
        {
            return null;
        }

        return options.Keys?.Unwrap(encryption.KeyId, encryption.WrappedKey) switch
        {
            null => throw new InvalidDataException($"it is encrypted with the key pair '{encryption.KeyId}', which "
                + "this node lacks. Add it to rsm.config.encryption.key.pairs"),
            { Length: ChunkCipher.KeyBytes } key => new ChunkCipher(key, encryption.AssociatedData),
            _ => throw new InvalidDataException("its data key has the wrong size"),
        };
    }

    private sealed class SegmentContent(SealedSegment source) : IObjectContent
    {
        public long Length => source.SizeBytes;

        public void Read(long position, Span<byte> buffer) => source.Read(position, buffer);
    }
}
