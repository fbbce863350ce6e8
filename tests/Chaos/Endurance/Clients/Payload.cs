using System.Buffers.Binary;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>A record's value: its number, then random bytes, so that no codec changes the size of the logs.</summary>
internal static class Payload
{
    public const int Bytes = 500;

    public static byte[] Of(long number, int bytes = Bytes)
    {
        byte[] value = new byte[bytes];
        Random.Shared.NextBytes(value);
        BinaryPrimitives.WriteInt64BigEndian(value, number);
        return value;
    }

    public static long NumberOf(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadInt64BigEndian(value);
}
