using System.Buffers.Binary;
using System.Security.Cryptography;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>AES-256-GCM with the data key of one segment. A stored chunk is the IV, the text and the tag. Thread-safe.
/// </summary>
internal sealed class ChunkCipher(byte[] key, byte[] associatedData)
{
    public const int KeyBytes = 32;
    public const int AddedBytes = IvBytes + TagBytes;

    private const int IvBytes = 12;
    private const int TagBytes = 16;

    /// <summary>Encrypts a text in place.</summary>
    /// <param name="number">Unique for each text under this key. It is the IV, so that a store which reads a chunk
    /// twice gets the same bytes.</param>
    /// <param name="chunk">Has the text at <see cref="TextOf"/>.</param>
    public void Seal(long number, Span<byte> chunk)
    {
        chunk[..IvBytes].Clear();
        BinaryPrimitives.WriteInt64BigEndian(chunk, number);
        using AesGcm aes = new(key, TagBytes);
        aes.Encrypt(chunk[..IvBytes], TextOf(chunk), TextOf(chunk), chunk[^TagBytes..], associatedData);
    }

    /// <summary>Decrypts a chunk in place, and returns its text.</summary>
    /// <exception cref="InvalidDataException">The chunk is not the one that was written.</exception>
    public Span<byte> Open(Span<byte> chunk)
    {
        if (chunk.Length < AddedBytes)
        {
            throw new InvalidDataException("an encrypted part is too short");
        }

        try
        {
            using AesGcm aes = new(key, TagBytes);
            aes.Decrypt(chunk[..IvBytes], TextOf(chunk), chunk[^TagBytes..], TextOf(chunk), associatedData);
            return TextOf(chunk);
        }
        catch (AuthenticationTagMismatchException error)
        {
            throw new InvalidDataException("an encrypted part has a wrong tag", error);
        }
    }

    public static Span<byte> TextOf(Span<byte> chunk) => chunk[IvBytes..^TagBytes];
}
