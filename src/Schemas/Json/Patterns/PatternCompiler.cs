using System.Globalization;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>Converts one pattern to instructions.</summary>
/// <remarks>It also accepts some syntax that ECMA-262 forbids, but that has a clear meaning in other dialects, because
/// registered schemas use it: <c>(?i)</c>, <c>\A</c>, <c>\z</c>, <c>\Z</c>, <c>\R</c>, atomic groups and possessive
/// quantifiers.</remarks>
/// <param name="isForScanning">True for the form that <c>PatternScanner</c> needs: each count is a loop, and the body
/// of a lookaround runs in the opposite direction.</param>
internal sealed class PatternCompiler(PatternReader reader, WorkLimit limit, bool isForScanning)
{
    private static readonly Instruction Accept = new(Operation.Accept);

    // The first of the two registers of each group, by its number and by its name.
    private readonly Dictionary<string, int> _groups = [];
    private int _groupCount;
    private int _registers;
    private Mode _mode = new(Direction: 1, Flags: "");

    public PatternProgram Compile()
    {
        List<Instruction> code = Alternatives(0);
        if (!reader.IsAtEnd)
        {
            throw reader.Invalid("( is missing");
        }

        Instruction[] all = [.. code.Select(Resolved), Accept];
        return new(all, _registers, code.Exists(one => one.Group is not null), PatternScanner.CountedThreadsOf(all));
    }

    private static List<Instruction> Enclosed(Instruction head, List<Instruction> body) =>
        [head with { Offset = body.Count + 2 }, .. body, Accept];

    private static Instruction Edge(int direction, CodePointSet set) =>
        new(Operation.Edge) { Direction = direction, Set = set };

    private Instruction Resolved(Instruction instruction) => instruction.Group switch
    {
        null => instruction,
        var group when _groups.TryGetValue(group, out int register) => instruction with { Register = register },
        _ => throw new NotSupportedException("a back reference names no group"),
    };

    private List<Instruction> Alternatives(int depth)
    {
        List<Instruction> code = [];
        List<int> jumps = [];
        List<Instruction> last = Sequence(depth);
        while (reader.Skip("|"))
        {
            code.AddRange([new Instruction(Operation.Fork, last.Count + 2), .. last, Accept]);
            jumps.Add(code.Count - 1);
            last = Sequence(depth);
        }

        code.AddRange(last);
        jumps.ForEach(at => code[at] = new Instruction(Operation.Jump, code.Count - at));
        limit.Scan(code.Count);
        return code;
    }

    private List<Instruction> Sequence(int depth)
    {
        List<List<Instruction>> terms = [];
        while (!reader.IsAtEnd && !reader.IsAt("|") && !reader.IsAt(")"))
        {
            if (reader.ReadCount() is not null)
            {
                throw reader.Invalid("there is nothing to repeat");
            }

            int firstRegister = _registers;
            terms.Add(Repeated(Atom(depth), firstRegister));
        }

        if (_mode.Direction < 0)
        {
            terms.Reverse();
        }

        return [.. terms.SelectMany(term => term)];
    }

    private List<Instruction> Repeated(List<Instruction> body, int firstRegister)
    {
        if (reader.ReadCount() is not var (min, max))
        {
            return body;
        }

        bool isLazy = reader.Skip("?");
        List<Instruction> code;
        if (body is [{ Operation: Operation.Take, Min: 1, Max: 1 } single] && !isLazy && !isForScanning)
        {
            code = [single with { Min = min, Max = max }];
        }
        else
        {
            int counter = NewRegisters();
            code =
            [
                new Instruction(Operation.StartLoop, Register: counter),
                new Instruction(Operation.Loop, body.Count + 3, counter) { Min = min, Max = max, IsLazy = isLazy },
                new Instruction(Operation.StartRound, Register: counter) { Min = firstRegister },
                .. body,
                new Instruction(Operation.EndRound, -body.Count - 2, counter) { Min = min, Max = max },
            ];
        }

        return !isLazy && reader.Skip("+") ? Enclosed(new(Operation.Atomic), code) : code;
    }

    private List<Instruction> Atom(int depth) => reader switch
    {
        _ when reader.Skip("(") => Group(WorkLimit.Deeper(depth)),
        _ when reader.Skip("\\Z") => Expand(@"(?=\n?\z)"),
        _ when reader.Skip("\\R") => Expand(@"\r\n|[\n-\r\u0085\u2028\u2029]"),
        _ => [Assertion() ?? BackReference() ?? Characters()],
    };

    /// <summary>Compiles a piece that needs no registers.</summary>
    private List<Instruction> Expand(string pattern) =>
        new PatternCompiler(new PatternReader(pattern), limit, isForScanning) { _mode = _mode }.Alternatives(0);

    private Instruction? Assertion()
    {
        CodePointSet lineEnds = _mode.Flags.Contains('m') ? CodePointSet.LineEnds : CodePointSet.None;
        return reader switch
        {
            _ when reader.Skip("^") => Edge(-1, lineEnds),
            _ when reader.Skip("$") => Edge(1, lineEnds),
            _ when reader.Skip("\\A") => Edge(-1, CodePointSet.None),
            _ when reader.Skip("\\z") => Edge(1, CodePointSet.None),
            _ when reader.Skip("\\b") => new Instruction(Operation.WordBoundary),
            _ when reader.Skip("\\B") => new Instruction(Operation.WordBoundary) { IsNegated = true },
            _ => null,
        };
    }

    private Instruction? BackReference() =>
        (reader.Skip("\\k<") ? reader.ReadTo('>') : reader.ReadGroupNumber()) is { } group
            ? Consuming(Operation.BackReference) with { Group = group }
            : null;

    private Instruction Characters()
    {
        Instruction take = Consuming(Operation.Take);
        if (reader.Skip("."))
        {
            return take with { IsNegated = true, Set = _mode.Flags.Contains('s') ? take.Set : CodePointSet.LineEnds };
        }

        return reader.Skip("[")
            ? take with { IsNegated = reader.Skip("^"), Set = reader.ReadClass() }
            : take with { Set = reader.ReadSet() };
    }

    private Instruction Consuming(Operation operation) =>
        new(operation) { Direction = _mode.Direction, IgnoresCase = _mode.Flags.Contains('i') };

    private List<Instruction> Group(int depth) => reader switch
    {
        _ when reader.Skip("?=") => Look(depth, 1, isNegated: false),
        _ when reader.Skip("?!") => Look(depth, 1, isNegated: true),
        _ when reader.Skip("?<=") => Look(depth, -1, isNegated: false),
        _ when reader.Skip("?<!") => Look(depth, -1, isNegated: true),
        _ when reader.Skip("?>") => Enclosed(new(Operation.Atomic), Body(depth, _mode)),
        _ when reader.Skip("?<") => Capture(depth, reader.ReadTo('>')),
        _ when reader.Skip("?") => WithFlags(depth),
        _ => Capture(depth, null),
    };

    private List<Instruction> Look(int depth, int direction, bool isNegated)
    {
        Mode mode = _mode with { Direction = isForScanning ? -direction : direction };
        return Enclosed(new(Operation.Look) { Direction = mode.Direction, IsNegated = isNegated }, Body(depth, mode));
    }

    private List<Instruction> Capture(int depth, string? name)
    {
        int register = NewRegisters();
        _groups[(++_groupCount).ToString(CultureInfo.InvariantCulture)] = register;
        if (name is not null && !_groups.TryAdd(name, register))
        {
            throw reader.Unsupported();
        }

        Instruction start = new(Operation.Capture, Register: register);
        Instruction end = new(Operation.Capture, Register: register + 1);
        List<Instruction> body = Body(depth, _mode);
        return _mode.Direction > 0 ? [start, .. body, end] : [end, .. body, start];
    }

    private List<Instruction> WithFlags(int depth)
    {
        string added = reader.ReadAny("ims");
        string removed = reader.Skip("-") ? reader.ReadAny("ims") : "";
        Mode mode = _mode with { Flags = string.Concat((_mode.Flags + added).Except(removed)) };
        if (reader.Skip(":"))
        {
            return Body(depth, mode);
        }

        _mode = reader.Skip(")") ? mode : throw reader.Unsupported();
        return [];
    }

    private List<Instruction> Body(int depth, Mode mode)
    {
        (Mode outer, _mode) = (_mode, mode);
        List<Instruction> code = Alternatives(depth);
        _mode = outer;
        return reader.Skip(")") ? code : throw reader.Invalid(") is missing");
    }

    private int NewRegisters() => (_registers += 2) - 2;

    private readonly record struct Mode(int Direction, string Flags);
}
