using System.Text;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>Runs a pattern on one text by backtracking, and charges for each instruction and code point.</summary>
internal sealed class PatternMatcher
{
    private const int BytesPerEntry = 24;
    private const int MaxKeptLength = 4096;
    private const int MaxLength = 1024 * 1024;
    private const int MaxEntries = 64 * 1024;
    private const int BaseSteps = 1024;
    private const int StepsPerCharacter = 4;
    private const int MaxSteps = 256 * 1024;
    private const int Unset = -1;
    private const int Failed = -1;

    private readonly List<Entry> _trail = [];
    private PatternProgram _program = null!;
    private WorkLimit _limit = null!;
    private int[] _text = [];
    private int[] _registers = [];
    private int _length;
    private int _heldEntries;
    private long _lastStep;

    // A thread keeps its matcher with the buffers, so that validating a record allocates nothing.
    [field: ThreadStatic]
    private static PatternMatcher? Idle { get; set; }

    private bool HasGivenUp => _limit.UsedSteps > _lastStep;

    /// <summary>Returns null if the pattern can be scanned, and backtracking needs much memory, or more time than is in
    /// proportion to the text.</summary>
    public static bool? Matches(PatternProgram program, ReadOnlySpan<char> text, WorkLimit limit)
    {
        // The matcher copies the text, with four bytes for each character.
        if (program.CanBeScanned && text.Length > MaxLength)
        {
            return null;
        }

        PatternMatcher matcher = Idle ?? new();
        Idle = null;
        matcher.Reset(program, text, limit);
        bool matches = matcher.Search();
        bool? result = matcher.HasGivenUp ? null : matches;
        (matcher._program, matcher._limit) = (null!, null!);
        Idle = text.Length + program.Registers + matcher._heldEntries <= MaxKeptLength ? matcher : null;
        return result;
    }

    private void Reset(PatternProgram program, ReadOnlySpan<char> text, WorkLimit limit)
    {
        (_program, _limit, _length, _heldEntries) = (program, limit, 0, 0);
        limit.Scan((long)text.Length + program.Registers);
        limit.Hold(sizeof(int) * ((long)text.Length + program.Registers));
        _text = _text.Length < text.Length ? new int[text.Length] : _text;
        foreach (Rune rune in text.EnumerateRunes())
        {
            _text[_length++] = rune.Value;
        }

        _registers = _registers.Length < program.Registers ? new int[program.Registers] : _registers;
        Array.Fill(_registers, Unset, 0, program.Registers);
        _trail.Clear();

        // The scanner can need a step for each thread and character, so backtracking may take as many.
        double allowance = BaseSteps + ((StepsPerCharacter + program.CountedThreads) * text.Length);
        _lastStep = program.CanBeScanned ? limit.UsedSteps + (long)Math.Min(allowance, MaxSteps) : long.MaxValue;
    }

    private bool Search()
    {
        for (int start = 0; start <= (_program.IsAnchored ? 0 : _length) && !HasGivenUp; start++)
        {
            if (Run(0, start) != Failed)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the position at the next Accept. After a failure, the registers are as before.</summary>
    private int Run(int next, int position)
    {
        int floor = _trail.Count;
        while (_program.Instructions[next] is { Operation: not Operation.Accept } instruction)
        {
            Move();
            next = Execute(instruction, next, ref position);
            if (HasGivenUp || (next == Failed && !Backtrack(floor, out next, out position)))
            {
                return Failed;
            }
        }

        return position;
    }

    /// <summary>Returns the index of the instruction that follows.</summary>
    private int Execute(Instruction instruction, int index, ref int position)
    {
        (int next, int target, int register) = (index + 1, index + instruction.Offset, instruction.Register);
        switch (instruction.Operation)
        {
            case Operation.Take:
                return Take(instruction, next, ref position) ? next : Failed;
            case Operation.Edge or Operation.WordBoundary:
                return instruction.HoldsBetween(At(position, -1), At(position, 1)) ? next : Failed;
            case Operation.Fork:
                Push(new Entry(target, position, position));
                return next;
            case Operation.Jump:
                return target;
            case Operation.Capture:
                Set(register, _program.UsesGroups ? position : Unset);
                return next;
            case Operation.BackReference:
                return TakeGroup(instruction, ref position) ? next : Failed;
            case Operation.StartLoop:
                Set(register, 0);
                return next;
            case Operation.Loop:
                return ChooseRound(instruction, next, target, position);
            case Operation.StartRound:
                StartRound(instruction, position);
                return next;
            case Operation.EndRound:
                return EndRound(instruction, position) ? target : Failed;
            default:
                return RunInner(instruction, next, ref position) ? target : Failed;
        }
    }

    private int? At(int position, int direction)
    {
        int index = direction > 0 ? position : position - 1;
        return (uint)index < (uint)_length ? _text[index] : null;
    }

    private bool Take(Instruction take, int next, ref int position)
    {
        int count = 0;
        while (count < take.Max && take.Takes(At(position, take.Direction)))
        {
            Move();
            position += take.Direction;
            count++;
        }

        if (count > take.Min)
        {
            Push(new Entry(next, position - take.Direction, position - (take.Direction * (count - take.Min))));
        }

        return count >= take.Min;
    }

    // A group that has not matched counts as empty.
    private bool TakeGroup(Instruction reference, ref int position)
    {
        (int start, int end) = (_registers[reference.Register], _registers[reference.Register + 1]);
        int length = start == Unset || end == Unset ? 0 : end - start;
        int from = reference.Direction > 0 ? position : position - length;
        if (from < 0 || from + length > _length)
        {
            return false;
        }

        position += reference.Direction * length;
        for (int i = 0; i < length; i++)
        {
            Move();
            (Rune left, Rune right) = (new Rune(_text[start + i]), new Rune(_text[from + i]));
            if (reference.IgnoresCase ? Rune.ToLowerInvariant(left) != Rune.ToLowerInvariant(right) : left != right)
            {
                return false;
            }
        }

        return true;
    }

    private int ChooseRound(Instruction loop, int round, int exit, int position)
    {
        int count = _registers[loop.Register];
        if (count < loop.Min || count == loop.Max)
        {
            return count < loop.Min ? round : exit;
        }

        Push(new Entry(loop.IsLazy ? round : exit, position, position));
        return loop.IsLazy ? exit : round;
    }

    private void StartRound(Instruction round, int position)
    {
        Set(round.Register + 1, position);
        for (int register = round.Min; _program.UsesGroups && register < round.Register; register++)
        {
            Move();
            Set(register, Unset);
        }
    }

    // An optional round that takes nothing fails, which ends loops such as (a*)*.
    private bool EndRound(Instruction round, int position)
    {
        int count = _registers[round.Register];
        if (count < round.Min || round.Max < int.MaxValue)
        {
            Set(round.Register, count + 1);
        }

        return count < round.Min || position != _registers[round.Register + 1];
    }

    private bool RunInner(Instruction instruction, int next, ref int position)
    {
        int floor = _trail.Count;
        int end = Run(next, position);
        if (end == Failed)
        {
            return instruction.IsNegated;
        }

        // The matcher never backtracks into a lookaround or an atomic group, so remove the alternatives that the group
        // has left on the trail. Keep the old values of the registers, which a later failure must restore.
        int kept = floor;
        for (int i = floor; i < _trail.Count; i++)
        {
            Move();
            if (_trail[i].Target < 0)
            {
                _trail[kept++] = _trail[i];
            }
        }

        _trail.RemoveRange(kept, _trail.Count - kept);
        position = instruction.Operation == Operation.Atomic ? end : position;
        return !instruction.IsNegated;
    }

    private bool Backtrack(int floor, out int next, out int position)
    {
        while (_trail.Count > floor)
        {
            Move();
            (next, position, int last) = _trail[^1];
            _trail.RemoveAt(_trail.Count - 1);
            if (next < 0)
            {
                _registers[~next] = position;
                continue;
            }

            if (position != last)
            {
                _trail.Add(new Entry(next, position + Math.Sign(last - position), last));
            }

            return true;
        }

        (next, position) = (Failed, Failed);
        return false;
    }

    private void Set(int register, int value)
    {
        if (_registers[register] != value)
        {
            Push(new Entry(~register, _registers[register], 0));
            _registers[register] = value;
        }
    }

    private void Push(Entry entry)
    {
        if (_trail.Count == _heldEntries)
        {
            _heldEntries++;
            _limit.Hold(BytesPerEntry);
            _lastStep = _program.CanBeScanned && _heldEntries > MaxEntries ? -1 : _lastStep;
        }

        _trail.Add(entry);
    }

    private void Move() => _limit.Move();

    /// <summary>One entry of the trail, the stack for backtracking. It is either an instruction to try at the positions
    /// from Value to Last, or the old Value of a register.</summary>
    /// <param name="Target">The index of the instruction, or the bitwise complement of the register's number.</param>
    private readonly record struct Entry(int Target, int Value, int Last);
}
