using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Server.Admin.Search.Matching;

/// <summary>Recognizes a number in a short key that Avro or Protobuf has written without a schema id.</summary>
/// <remarks>Such a key can have the size of a plain number: Protobuf's <c>{id: 42}</c> is <c>08 2a</c>, which is also
/// the short 2090.</remarks>
internal static class VarintKeys
{
    private const int Varint = 0;
    private const int LengthDelimited = 2;

    /// <param name="digits">The number as text, as a string field has it.</param>
    public static bool Has(ReadOnlySpan<byte> key, long number, ReadOnlySpan<byte> digits)
    {
        int end = 0;
        return (RecordVarint.TryReadLong(key, ref end, out long avro) && end == key.Length && avro == number)
            || HasField(key, number, digits);
    }

    private static bool HasField(ReadOnlySpan<byte> key, long number, ReadOnlySpan<byte> digits)
    {
        bool isFound = false;
        for (int at = 0; at < key.Length;)
        {
            (int field, int type) = Math.DivRem((int)key[at++], 8);
            if (field is 0 or > 15 || !RecordVarint.TryReadLong(key, ref at, out long signed))
            {
                return false;
            }

            ulong unsigned = WireVarint.ZigZag(signed);
            if (type == Varint)
            {
                isFound |= signed == number || (long)unsigned == number;
            }
            else if (type == LengthDelimited && unsigned <= (ulong)(key.Length - at))
            {
                isFound |= key.Slice(at, (int)unsigned).SequenceEqual(digits);
                at += (int)unsigned;
            }
            else
            {
                return false;
            }
        }

        return isFound;
    }
}
