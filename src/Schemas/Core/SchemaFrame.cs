using System.Buffers;
using System.Buffers.Binary;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Core;

/// <summary>The schema id of a key or value in Confluent's wire format: byte 0 and an id, or byte 1 and a guid. It is
/// stored in a record header or before the payload. Protobuf adds the path to the message.</summary>
internal readonly record struct SchemaFrame(int Id, Guid? Guid)
{
    private static readonly int[] FirstMessage = [0];

    /// <summary>The bytes of the id, without a path.</summary>
    public int Length => Guid is null ? 5 : 17;

    /// <summary>Reads the id from the header, or from the data if the header is empty. Null if there is none.</summary>
    public static SchemaFrame? Read(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header)
    {
        ReadOnlySpan<byte> bytes = header.IsEmpty ? data : header;
        return bytes switch
        {
            [0, _, _, _, _, ..] => new SchemaFrame(BinaryPrimitives.ReadInt32BigEndian(bytes[1..]), null),
            [1, ..] when bytes.Length >= 17 => new SchemaFrame(0, new Guid(bytes[1..17], bigEndian: true)),
            _ => null,
        };
    }

    /// <exception cref="FormatException">The data has no schema id.</exception>
    public static SchemaFrame Require(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header) =>
        Read(data, header) ?? throw new FormatException("the data has no schema id, neither in front nor in a header");

    /// <summary>Guesses, without a registry, whether data has a schema id. Ids start at 1 and stay small, which
    /// distinguishes them from most other binary values that begin with a zero byte.</summary>
    public static bool IsLikely(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header) =>
        Read(data, header) is { } frame && (!header.IsEmpty || frame.Id is > 0 and < 1 << 24);

    /// <summary>Returns the position of the payload in the data from which this frame was read.</summary>
    public int PayloadStart(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, bool hasPath, out int[] messagePath)
    {
        int end = End(header.IsEmpty ? data : header, hasPath, out messagePath);
        return header.IsEmpty ? end : 0;
    }

    /// <summary>Returns the position after the id and the path, in the data or header that has them.</summary>
    public int End(ReadOnlySpan<byte> bytes, bool hasPath, out int[] messagePath)
    {
        ReadOnlySpan<byte> rest = bytes[Length..];
        long count = hasPath ? PayloadBytes.ReadZigZag(ref rest) : 0;
        if (count is < 0 or > JsonText.MaxDepth)
        {
            throw InvalidPath();
        }

        messagePath = count == 0 ? FirstMessage : new int[count];
        for (int i = 0; i < count; i++)
        {
            messagePath[i] = PayloadBytes.ReadZigZag(ref rest) is >= 0 and <= int.MaxValue and long index
                ? (int)index
                : throw InvalidPath();
        }

        return bytes.Length - rest.Length;
    }

    /// <param name="messagePath">Empty unless the schema is Protobuf.</param>
    public byte[] ToBytes(int[] messagePath)
    {
        ArrayBufferWriter<byte> output = new();
        output.Write<byte>(Guid is { } guid
            ? [1, .. guid.ToByteArray(bigEndian: true)]
            : [0, (byte)(Id >> 24), (byte)(Id >> 16), (byte)(Id >> 8), (byte)Id]);
        foreach (int number in messagePath is [] or [0] ? messagePath : [messagePath.Length, .. messagePath])
        {
            PayloadBytes.WriteZigZag(output, number);
        }

        return output.WrittenSpan.ToArray();
    }

    private static FormatException InvalidPath() =>
        new("the indexes of the Protobuf message behind the schema id are missing or invalid");
}
