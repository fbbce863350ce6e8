using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using K4os.Compression.LZ4;
using MessagePack;

namespace KRaftSharp.Operations.Search.Decoding;

/// <summary>Converts the keys and values that are MessagePack to JSON. Thread-safe.</summary>
/// <param name="maxBytes">The limit for the JSON of one key or value.</param>
internal sealed class MessagePackDecoder(int maxBytes)
{
    // The extension types of MessagePack-CSharp's two kinds of compression.
    private const sbyte Lz4BlockArray = 98;
    private const sbyte Lz4Block = 99;
    private const int MaxLz4Ratio = 255;

    // The writer reserves this much for each byte of a string that needs escapes.
    private const int BytesPerEscape = 6;

    // The JSON may be at most this many times as large as the MessagePack. Only maps nested in the keys of maps can
    // exceed that, because their escapes double at each level.
    private const long MaxGrowth = 32;
    private const int ValuesPerCheck = 1000;

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private int MaxInputBytes => maxBytes / BytesPerEscape;

    /// <summary>Returns null if the bytes are no MessagePack, or exceed a limit.</summary>
    /// <param name="check">Runs from time to time. It may pause the work, or throw to end it.</param>
    public byte[]? Decode(ReadOnlySpan<byte> bytes, Action? check = null) =>
        bytes.Length <= MaxInputBytes && MessagePackFrame.IsLikely(bytes) ? Convert(bytes.ToArray(), check) : null;

    private byte[]? Convert(byte[] bytes, Action? check)
    {
        try
        {
            ReadOnlySpan<byte> plain = Decompress(bytes);
            long limit = Math.Min(maxBytes, MaxGrowth * plain.Length), values = 0;
            ArrayBufferWriter<byte> output = new((2 * plain.Length) + 256);
            using Utf8JsonWriter json = new(output, Options);
            MessagePackJson.Write(json, plain, unwraps: true, written =>
            {
                if (written > limit)
                {
                    throw new FormatException($"the value has more than {limit} bytes as JSON");
                }

                if (++values % ValuesPerCheck == 0)
                {
                    check?.Invoke();
                }
            });
            json.Flush();
            return output.WrittenSpan.ToArray();
        }
        catch (Exception error) when (
            error is FormatException or MessagePackSerializationException or EndOfStreamException or OverflowException)
        {
            return null;
        }
    }

    // Decompresses LZ4 without MessagePack-CSharp. That library decompresses only within its serializer, which needs
    // reflection and trusts the sizes that the record states.
    private ReadOnlySpan<byte> Decompress(byte[] bytes)
    {
        MessagePackReader reader = new(bytes);
        bool isArray = reader.NextMessagePackType == MessagePackType.Array;
        int blocks = isArray ? reader.ReadArrayHeader() - 1 : 1;
        if (blocks < 1 || reader.NextMessagePackType != MessagePackType.Extension)
        {
            return bytes;
        }

        ExtensionResult extension = reader.ReadExtensionFormat();
        if (extension.TypeCode != (isArray ? Lz4BlockArray : Lz4Block))
        {
            return bytes;
        }

        MessagePackReader sizes = new(extension.Data);
        ArrayBufferWriter<byte> output = new();
        for (int i = 0; i < blocks; i++)
        {
            int size = sizes.ReadInt32();
            ReadOnlySpan<byte> block =
                (isArray ? reader.ReadBytes().GetValueOrDefault() : extension.Data.Slice(sizes.Position)).FirstSpan;
            if (size < 0 || size > Math.Min(MaxInputBytes - output.WrittenCount, (long)MaxLz4Ratio * block.Length)
                || LZ4Codec.Decode(block, output.GetSpan(size)[..size]) != size)
            {
                throw new FormatException("a compressed block is corrupt or too large");
            }

            output.Advance(size);
        }

        return output.WrittenSpan;
    }
}
