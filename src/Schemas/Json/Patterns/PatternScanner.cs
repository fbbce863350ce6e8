using System.Collections;
using System.Text;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>Runs a pattern in one pass over the text, by following all its alternatives at once. Backtracking can take
/// exponential time, as <c>^(a+)+$</c> does, and needs memory for each round of a loop.</summary>
/// <remarks>This is a lazy DFA. A thread is one alternative: an instruction with the counts of its open loops. A state
/// is the set of threads at one position, and remembers the state to which each code point has led.</remarks>
/// <param name="code">A program that was compiled for scanning.</param>
internal sealed class PatternScanner(Instruction[] code, WorkLimit limit)
{
    // A count such as {1,255} makes as many states, each with up to as many threads. They must fit into the cache.
    private const int MaxThreads = 300;
    private const int MaxLookarounds = 40;
    private const int CodePointBits = 21;
    private const int MaxCachedBytes = 4 * 1024 * 1024;
    private const int BytesPerTransition = 300;
    private const int BytesPerThread = 40;

    private readonly Dictionary<string, State> _states = [];

    // The positions at which each lookaround matches, by the index of its instruction.
    private readonly Dictionary<int, BitArray> _lookarounds = [];
    private long _cachedBytes;

    /// <summary>False if the result depends on the order of the alternatives or on a group's text, or if the counts of
    /// the loops allow too many threads.</summary>
    public static bool CanRun(Instruction[] code, double countedThreads) => countedThreads <= MaxThreads
        && code.Count(one => one.Operation == Operation.Look) <= MaxLookarounds
        && !code.Any(one => one.Operation is Operation.BackReference or Operation.Atomic);

    /// <summary>Returns the number of threads that counts such as <c>{1,255}</c> add to those of the instructions.
    /// </summary>
    public static double CountedThreadsOf(Instruction[] code)
    {
        (double threads, double copies) = (0, 1);
        foreach (Instruction one in code)
        {
            double counts = Math.Max(1, CountsOf(one) - 1);
            copies *= one.Operation == Operation.Loop ? counts : 1;
            threads += one.Operation == Operation.Take ? (copies * counts) - 1 : 0;
            copies /= one.Operation == Operation.EndRound ? counts : 1;
        }

        return threads;
    }

    public bool Matches(ReadOnlySpan<char> text, bool isAnchored) => Scan(text, 0, 1, isAnchored, null);

    /// <summary>Returns how many counts of a loop differ in their effect. Without a maximum, all from Min on are alike.
    /// </summary>
    private static long CountsOf(Instruction loop) => 1L + (loop.Max == int.MaxValue ? loop.Min : loop.Max);

    private static int? Read(ReadOnlySpan<char> text, int position, int direction, out int length)
    {
        _ = direction > 0
            ? Rune.DecodeFromUtf16(text[position..], out Rune rune, out length)
            : Rune.DecodeLastFromUtf16(text[..position], out rune, out length);
        return length > 0 ? rune.Value : null;
    }

    /// <summary>Returns one code point for all those that no assertion can tell apart.</summary>
    private static int? SampleOf(int? codePoint) => codePoint switch
    {
        null => null,
        { } one when CodePointSet.WordCharacters.Contains(one) => 'a',
        { } one when CodePointSet.LineEnds.Contains(one) => '\n',
        _ => ' ',
    };

    /// <summary>Runs the instructions from <paramref name="start"/> to their Accept, beginning at every position.
    /// </summary>
    /// <param name="ends">Gets the positions at which a match ends. Null to stop at the first match.</param>
    private bool Scan(ReadOnlySpan<char> text, int start, int direction, bool isAnchored, BitArray? ends)
    {
        List<BitArray> lookarounds = ScanLookarounds(text, start);
        _states.Clear();
        State state = new([], null);
        for (int position = direction > 0 ? 0 : text.Length; ;)
        {
            limit.Move(1 + lookarounds.Count);
            int? codePoint = Read(text, position, direction, out int length);
            long input = 0;
            foreach (BitArray matches in lookarounds)
            {
                input = (input << 1) + (matches[position] ? 1 : 0);
            }

            input = (input << CodePointBits) + (codePoint ?? -1);
            if (!state.Next.TryGetValue(input, out (State State, bool Accepts) next))
            {
                state.Next[input] = next = Advance(state, start, direction, position, codePoint);
            }

            (state, bool accepts) = next;
            ends?.Set(position, accepts);
            if ((accepts && ends is null) || codePoint is null || (isAnchored && state.Threads.Count == 0))
            {
                return accepts;
            }

            position += direction * length;
        }
    }

    /// <summary>Finds where the lookarounds of one part of the pattern match. The body of each runs against its usual
    /// direction, so a match of the body ends at the position that the lookaround tests.</summary>
    private List<BitArray> ScanLookarounds(ReadOnlySpan<char> text, int start)
    {
        List<BitArray> found = [];
        for (int index = start; code[index].Operation != Operation.Accept; index++)
        {
            limit.Move();
            if (code[index] is { Operation: Operation.Look } look)
            {
                limit.Hold(text.Length / 8);
                found.Add(_lookarounds[index] = new(text.Length + 1));
                Scan(text, index + 1, look.Direction, isAnchored: false, found[^1]);
                index += look.Offset - 1;
            }
        }

        return found;
    }

    /// <summary>Returns the state after a code point, and whether a match ends before that code point.</summary>
    private (State, bool) Advance(State state, int start, int direction, int position, int? codePoint)
    {
        (int? left, int? right) = direction > 0 ? (state.Last, codePoint) : (codePoint, state.Last);
        Stack<(int Index, long Counts)> pending = new([.. state.Threads, (start, 0)]);
        HashSet<(int, long)> seen = [];
        List<(int, long)> moved = [];
        bool accepts = false;
        while (pending.TryPop(out var thread))
        {
            limit.Move(4);
            Instruction instruction = code[thread.Index];
            if (!seen.Add(thread))
            {
                continue;
            }

            accepts |= instruction.Operation == Operation.Accept;
            if (instruction.Operation == Operation.Take && instruction.Takes(codePoint))
            {
                moved.Add((thread.Index + 1, thread.Counts));
            }
            else if (instruction.Operation switch
            {
                Operation.Take or Operation.Accept => false,
                Operation.Edge or Operation.WordBoundary => instruction.HoldsBetween(left, right),
                Operation.Look => _lookarounds[thread.Index][position] != instruction.IsNegated,
                _ => true,
            })
            {
                PushSuccessors(pending, thread.Index, thread.Counts);
            }
        }

        return (StateOf(moved, SampleOf(codePoint), state), accepts);
    }

    /// <param name="counts">A number with one digit for each open loop. The last digit is for the innermost loop, and
    /// has the base <see cref="CountsOf"/>.</param>
    private void PushSuccessors(Stack<(int, long)> pending, int index, long counts)
    {
        Instruction instruction = code[index];
        (int next, int target, long count) = (index + 1, index + instruction.Offset, counts % CountsOf(instruction));
        if (instruction.Operation == Operation.Fork || (instruction.Operation == Operation.Loop
            && count >= instruction.Min))
        {
            pending.Push((target, instruction.Operation == Operation.Fork ? counts : counts / CountsOf(instruction)));
        }

        if (instruction.Operation != Operation.Loop || count < instruction.Max)
        {
            pending.Push(instruction.Operation switch
            {
                Operation.Jump or Operation.Look => (target, counts),
                Operation.StartLoop => (next, counts * CountsOf(code[next])),
                Operation.EndRound => (target, count + 1 < CountsOf(instruction) ? counts + 1 : counts),
                _ => (next, counts),
            });
        }
    }

    /// <summary>Returns the one state with these threads. If the cache is full, it forgets all states first.</summary>
    private State StateOf(List<(int, long)> threads, int? last, State current)
    {
        if (_cachedBytes > MaxCachedBytes)
        {
            limit.ReleaseTo(limit.HeldBytes - _cachedBytes);
            _cachedBytes = 0;
            _states.Clear();
            current.Next.Clear();
        }

        long bytes = BytesPerTransition + ((long)BytesPerThread * threads.Count);
        limit.Step(3 + threads.Count);
        limit.Hold(bytes);
        _cachedBytes += bytes;
        threads.Sort();
        string key = $"{last}{string.Concat(threads)}";
        return _states.GetValueOrDefault(key) ?? (_states[key] = new(threads, last));
    }

    /// <param name="Last">A sample of the code point that was read last, or null at the first position.</param>
    private sealed record State(List<(int Index, long Counts)> Threads, int? Last)
    {
        public Dictionary<long, (State, bool)> Next { get; } = [];
    }
}
