using System.Numerics;
using System.Runtime.InteropServices;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Spreads the reads of many things that seldom change over the rounds. A few are read in each round.
/// </summary>
/// <param name="Round">The number of the round, or null for one that reads everything.</param>
internal readonly record struct Rotation(long? Round)
{
    private const int RoundsPerMinute = 32;
    private const int MinPerRound = 20;

    /// <param name="count">The number of things of this kind.</param>
    /// <param name="minutes">The time within which each is read, however many there are.</param>
    public bool IsDue(string name, int count, int minutes = 1)
    {
        // Powers of two, so that a count that goes up and down makes no name miss its rounds.
        uint rounds = BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(
            (count + MinPerRound - 1) / MinPerRound, 1, minutes * RoundsPerMinute));
        return Round is null || (Crc32C.Compute(MemoryMarshal.AsBytes(name.AsSpan())) + Round) % rounds == 0;
    }
}
