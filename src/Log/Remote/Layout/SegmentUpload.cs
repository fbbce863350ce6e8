using System.Security.Cryptography;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The three objects of a new segment, in the plain or the encrypted form.</summary>
internal sealed class SegmentUpload
{
    /// <param name="indexes">The bytes of each <see cref="IndexKind"/>.</param>
    public SegmentUpload(
        RemoteSegment segment, IObjectContent log, ReadOnlyMemory<byte>[] indexes, LayoutOptions options)
    {
        (Encryption? encryption, ChunkCipher? cipher) = NewKey(options.Keys);
        ChunkMap chunks = ChunkMap.Growing(
            options.ChunkBytes, checked((int)log.Length), cipher is null ? 0 : ChunkCipher.AddedBytes);
        IndexPlace[] places = new IndexPlace[indexes.Length];
        Log = cipher is null ? log : new EncryptedContent(log, chunks, cipher);
        Indexes = new BytesContent(Join(indexes, cipher, places));
        Manifest = new BytesContent(
            ManifestJson.Write(new Manifest(chunks, places, IsCompressed: false, encryption, segment.Id), segment));
        CustomFields fields = options.CustomFields;
        ReadOnlySpan<byte> aborted = indexes[(int)IndexKind.Transaction].Span;
        Metadata = new CustomMetadata(
            fields.HasFlag(CustomFields.RemoteSize) ? Log.Length + Indexes.Length + Manifest.Length : null,
            fields.HasFlag(CustomFields.ObjectPrefix) ? options.KeyPrefix : null,
            fields.HasFlag(CustomFields.ObjectKey) ? ObjectNames.PathOf(segment) : null,
            aborted.IsEmpty ? null : Crc32C.Compute(aborted));
    }

    public IObjectContent Log { get; }

    public IObjectContent Indexes { get; }

    public IObjectContent Manifest { get; }

    public CustomMetadata Metadata { get; }

    private static (Encryption?, ChunkCipher?) NewKey(IKeyRing? keys)
    {
        if (keys?.ActiveId is not { } id)
        {
            return (null, null);
        }

        byte[] key = RandomNumberGenerator.GetBytes(ChunkCipher.KeyBytes);
        byte[] associatedData = RandomNumberGenerator.GetBytes(ChunkCipher.KeyBytes);
        return (new Encryption(id, keys.Wrap(key), associatedData), new ChunkCipher(key, associatedData));
    }

    private static byte[] Join(ReadOnlyMemory<byte>[] indexes, ChunkCipher? cipher, IndexPlace[] places)
    {
        int end = 0;
        for (int i = 0; i < indexes.Length; i++)
        {
            // As in the plugin, an empty index stays empty.
            int size = indexes[i].Length + (cipher is null || indexes[i].IsEmpty ? 0 : ChunkCipher.AddedBytes);
            places[i] = new IndexPlace(end, size);
            end += size;
        }

        byte[] joined = new byte[end];
        for (int i = 0; i < indexes.Length; i++)
        {
            Span<byte> stored = joined.AsSpan(places[i].Position, places[i].Size);
            if (cipher is null || stored.IsEmpty)
            {
                indexes[i].Span.CopyTo(stored);
                continue;
            }

            // The chunks of the log have the numbers from 0 up.
            indexes[i].Span.CopyTo(ChunkCipher.TextOf(stored));
            cipher.Seal(-1 - i, stored);
        }

        return joined;
    }
}
