using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Cleaning;

/// <summary>SipHash-2-4 with 128 bits of output, a keyed hash by Aumasson and Bernstein.</summary>
/// <remarks>Constructing a collision needs the secret. SHA-256 took most of the cleaner's time, because each
/// call goes to the system's library.</remarks>
internal struct SipHash
{
    private ulong _v0;
    private ulong _v1;
    private ulong _v2;
    private ulong _v3;

    /// <summary>Writes the 16 bytes of the hash. Methods that use UInt128 instead are not precompiled.</summary>
    public static void Compute(ReadOnlySpan<byte> bytes, Uuid secret, Span<byte> hash)
    {
        (ulong low, ulong high) = ((ulong)secret.Low, (ulong)secret.High);
        SipHash state = new()
        {
            _v0 = low ^ 0x736f6d6570736575,
            _v1 = high ^ 0x646f72616e646f6d ^ 0xee,
            _v2 = low ^ 0x6c7967656e657261,
            _v3 = high ^ 0x7465646279746573,
        };
        ulong last = (ulong)bytes.Length << 56;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            state.Absorb(BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        for (int i = 0; i < bytes.Length; i++)
        {
            last |= (ulong)bytes[i] << (8 * i);
        }

        state.Absorb(last);
        state._v2 ^= 0xee;
        BinaryPrimitives.WriteUInt64LittleEndian(hash, state.Squeeze());
        state._v1 ^= 0xdd;
        BinaryPrimitives.WriteUInt64LittleEndian(hash[sizeof(ulong)..], state.Squeeze());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Absorb(ulong word)
    {
        _v3 ^= word;
        Mix(rounds: 2);
        _v0 ^= word;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ulong Squeeze()
    {
        Mix(rounds: 4);
        return _v0 ^ _v1 ^ _v2 ^ _v3;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Mix(int rounds)
    {
        for (int i = 0; i < rounds; i++)
        {
            _v0 += _v1;
            _v2 += _v3;
            _v1 = BitOperations.RotateLeft(_v1, 13) ^ _v0;
            _v3 = BitOperations.RotateLeft(_v3, 16) ^ _v2;
            _v0 = BitOperations.RotateLeft(_v0, 32) + _v3;
            _v2 += _v1;
            _v1 = BitOperations.RotateLeft(_v1, 17) ^ _v2;
            _v3 = BitOperations.RotateLeft(_v3, 21) ^ _v0;
            _v2 = BitOperations.RotateLeft(_v2, 32);
        }
    }
}
