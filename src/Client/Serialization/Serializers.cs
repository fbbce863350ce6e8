using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace KRaftSharp.Client.Serialization;

/// <summary>The built-in serializers. As in Java, numbers are big-endian and strings are UTF-8.</summary>
public static class Serializers
{
    public static ISerializer<string?> Utf8 { get; } = new From<string?>(static (value, output) =>
    {
        if (value is null)
        {
            return false;
        }

        // Counting the bytes first is a second pass, which pays only if it avoids a large buffer.
        int room = value.Length <= 4096 ? 3 * value.Length : Encoding.UTF8.GetByteCount(value);
        return Advance(output, Encoding.UTF8.GetBytes(value, output.GetSpan(room)));
    });

    public static ISerializer<byte[]?> Bytes { get; } = new From<byte[]?>(static (value, output) =>
    {
        output.Write(value);
        return value is not null;
    });

    public static ISerializer<ReadOnlyMemory<byte>> Memory { get; } = new From<ReadOnlyMemory<byte>>(
        static (value, output) =>
        {
            output.Write(value.Span);
            return true;
        });

    public static ISerializer<int> Int32 { get; } = new From<int>(static (value, output) =>
    {
        BinaryPrimitives.WriteInt32BigEndian(output.GetSpan(sizeof(int)), value);
        return Advance(output, sizeof(int));
    });

    public static ISerializer<long> Int64 { get; } = new From<long>(static (value, output) =>
    {
        BinaryPrimitives.WriteInt64BigEndian(output.GetSpan(sizeof(long)), value);
        return Advance(output, sizeof(long));
    });

    public static ISerializer<float> Single { get; } = new From<float>(static (value, output) =>
    {
        BinaryPrimitives.WriteSingleBigEndian(output.GetSpan(sizeof(float)), value);
        return Advance(output, sizeof(float));
    });

    public static ISerializer<double> Double { get; } = new From<double>(static (value, output) =>
    {
        BinaryPrimitives.WriteDoubleBigEndian(output.GetSpan(sizeof(double)), value);
        return Advance(output, sizeof(double));
    });

    /// <summary>Writes the 36-character text form, like Java's UUIDSerializer.</summary>
    public static ISerializer<Guid> Guid { get; } = new From<Guid>(static (value, output) =>
    {
        const int textLength = 36;
        value.TryFormat(output.GetSpan(textLength), out int written);
        return Advance(output, written);
    });

    /// <summary>Creates a serializer that always writes null.</summary>
    public static ISerializer<T> None<T>() => new From<T>(static (_, _) => false);

    /// <summary>Creates a source-generated JSON serializer: <c>Serializers.Json(MyContext.Default.Order)</c>. Null
    /// becomes a tombstone.</summary>
    public static ISerializer<T> Json<T>(JsonTypeInfo<T> type) => Json(type, default);

    /// <summary>Creates a JSON serializer that needs no source-generated context. Null becomes a tombstone.</summary>
    [RequiresUnreferencedCode(JsonTypes.UsesReflection)]
    [RequiresDynamicCode(JsonTypes.UsesReflection)]
    public static ISerializer<T> Json<T>(JsonSerializerOptions options) => Json(JsonTypes.Of<T>(options), new()
    {
        Encoder = options.Encoder,
        Indented = options.WriteIndented,
        IndentCharacter = options.IndentCharacter,
        IndentSize = options.IndentSize,
        NewLine = options.NewLine,
    });

    private static From<T> Json<T>(JsonTypeInfo<T> type, JsonWriterOptions format) => new((value, output) =>
    {
        if (value is null)
        {
            return false;
        }

        using Utf8JsonWriter writer = new(output, format);
        JsonSerializer.Serialize(writer, value, type);
        return true;
    });

    private static bool Advance(IBufferWriter<byte> output, int count)
    {
        output.Advance(count);
        return true;
    }

    private sealed class From<T>(Func<T, IBufferWriter<byte>, bool> write) : ISerializer<T>
    {
        public bool Serialize(T value, IBufferWriter<byte> output) => write(value, output);
    }
}
