using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The built-in equivalents of Kafka's deserializer and decoder classes.</summary>
internal static class JavaDecoders
{
    /// <summary>
    /// Returns the name of a class without its package, or an empty text if the class is neither in the given package
    /// nor below it.
    /// </summary>
    public static string SimpleName(string className, string package) =>
        className.StartsWith(package, StringComparison.Ordinal) ? className.Split('.')[^1] : "";

    public static Func<ReadOnlySpan<byte>, string> Find(string className, string? encoding = null)
    {
        string name = SimpleName(className, "org.apache.kafka.");
        return name switch
        {
            "StringDeserializer" or "StringDecoder" or "UUIDDeserializer" =>
                (encoding is null or "UTF8" ? Encoding.UTF8 : Encoding.GetEncoding(encoding)).GetString,
            "ShortDeserializer" => Sized(2, bytes => $"{BinaryPrimitives.ReadInt16BigEndian(bytes)}"),
            "IntegerDeserializer" or "IntegerDecoder" =>
                Sized(4, bytes => $"{BinaryPrimitives.ReadInt32BigEndian(bytes)}"),
            "LongDeserializer" or "LongDecoder" => Sized(8, bytes => $"{BinaryPrimitives.ReadInt64BigEndian(bytes)}"),
            "FloatDeserializer" => Sized(4, bytes => JavaNumbers.Write(
                double.Parse($"{BinaryPrimitives.ReadSingleBigEndian(bytes)}", CultureInfo.InvariantCulture))),
            "DoubleDeserializer" => Sized(8, bytes => JavaNumbers.Write(BinaryPrimitives.ReadDoubleBigEndian(bytes))),
            "BooleanDeserializer" => Sized(1, bytes => KafkaText.Lower(bytes[0] != 0)),
            "BytesDeserializer" or "ByteArrayDeserializer" or "DefaultDecoder" => bytes => string.Concat(
                bytes.ToArray().Select(one => one is >= 32 and <= 126 and not 92 ? $"{(char)one}" : $"\\x{one:X2}")),
            _ => throw new CommandException($"Failed to load decoder class {className}. Only Kafka's deserializers of "
                + "strings, numbers and bytes are built in."),
        };

        Func<ReadOnlySpan<byte>, string> Sized(int size, Func<ReadOnlySpan<byte>, string> read) => bytes =>
            bytes.Length == size
                ? read(bytes)
                : throw new FormatException($"Size of data received by {name} is not {size}");
    }
}
