namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>The operations of the regular expressions in JSON Schemas, which <c>PatternMatcher</c> and
/// <c>PatternScanner</c> run. Set, Min, Max, register and offset are the operands in <c>Instruction</c>.</summary>
internal enum Operation
{
    /// <summary>Takes Min to Max code points of the set, the longest run first.</summary>
    Take,

    /// <summary>Requires the end of the text, or a code point of the set, which it does not take.</summary>
    Edge,
    WordBoundary,

    /// <summary>Continues with the next instruction, and after a failure at the offset.</summary>
    Fork,
    Jump,

    /// <summary>Stores the position in the register, as one end of a group.</summary>
    Capture,
    BackReference,

    /// <summary>Starts a loop. Its register counts the rounds, and the register after that one holds the position at
    /// which the current round began.</summary>
    StartLoop,

    /// <summary>Chooses between another round of the loop and leaving the loop, which continues at the
    /// offset.</summary>
    Loop,

    /// <summary>Starts a round, and clears the captures of the groups inside the loop. Their registers are those from
    /// Min up to the loop's own register.</summary>
    StartRound,
    EndRound,

    /// <summary>A lookahead or lookbehind. Matches up to the next Accept without moving in the text, and continues at
    /// the offset.</summary>
    Look,

    /// <summary>An atomic group. Matches up to the next Accept, and continues at the offset. A later failure does not
    /// backtrack into the group.</summary>
    Atomic,
    Accept,
}

/// <summary>One step of a compiled pattern.</summary>
/// <param name="Offset">The distance to another instruction.</param>
internal sealed record Instruction(Operation Operation, int Offset = 0, int Register = 0)
{
    public CodePointSet Set { get; init; } = CodePointSet.None;

    public int Min { get; init; } = 1;

    public int Max { get; init; } = 1;

    /// <summary>1, or -1 inside a lookbehind.</summary>
    public int Direction { get; init; } = 1;

    public bool IsNegated { get; init; }

    public bool IsLazy { get; init; }

    public bool IgnoresCase { get; init; }

    /// <summary>The number or name of the group that a back reference repeats.</summary>
    public string? Group { get; init; }

    public bool Takes(int? codePoint) => codePoint is { } one && Set.Contains(one, IgnoresCase) != IsNegated;

    /// <summary>Evaluates an Edge or a WordBoundary. A neighbour is null at an end of the text.</summary>
    public bool HoldsBetween(int? left, int? right) => Operation == Operation.Edge
        ? (Direction > 0 ? right : left) is not { } near || Set.Contains(near)
        : (IsWord(left) != IsWord(right)) != IsNegated;

    private static bool IsWord(int? codePoint) => codePoint is { } one && CodePointSet.WordCharacters.Contains(one);
}
