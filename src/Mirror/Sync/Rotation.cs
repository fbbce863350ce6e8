using System.Numerics;
using System.Runtime.InteropServices;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Spreads the reads of many things that seldom change, such as the configs of topics, over the rounds of a
/// mirror.</summary>
/// <remarks>The hash of a name chooses its rounds, so no state is needed. Up to 20 topics are all read in each round.
/// Of 160 topics, each is read in every eighth round, and of 5,000 in every 32nd, which is about once a
/// minute.</remarks>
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
