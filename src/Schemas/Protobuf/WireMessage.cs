using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>An index of the bytes of one message by field. It applies Protobuf's rules for merging: a message can
/// arrive in several parts, whose fields add up, and a member of a oneof clears the members before it.</summary>
/// <remarks>Neighbouring values of one field share an entry, so the index of ordinary data is small.</remarks>
internal sealed class WireMessage
{
    private const int UnknownNumber = 0;

    // A Run has 12 bytes. The list grows by doubling, so count twice that.
    private const int BytesPerRun = 24;

    private readonly ProtoBlock _type;
    private readonly WorkLimit _limit;
    private readonly List<Run> _runs = [];
    private byte[] _bytes = [];
    private Dictionary<ProtoBlock, Run>? _cases;

    /// <param name="parts">Pieces of one array, in its order.</param>
    public WireMessage(ProtoBlock type, IEnumerable<ArraySegment<byte>> parts, WorkLimit limit)
    {
        (_type, _limit) = (type, limit);
        foreach (ArraySegment<byte> part in parts)
        {
            _bytes = part.Array!;
            TagReader reader = new(part, limit);
            while (!reader.IsAtEnd)
            {
                Add(ref reader);
            }
        }

        if (_cases is not null)
        {
            _runs.RemoveAll(IsCleared);
        }

        _runs.Sort(static (left, right) => (left.Number, left.Start).CompareTo((right.Number, right.Start)));
    }

    /// <summary>The fields that the schema lacks or gives another wire type, with their tags.</summary>
    public IEnumerable<ArraySegment<byte>> Unknown =>
        _runs is [{ Number: UnknownNumber }, ..] ? _runs.TakeWhile(IsUnknown).Select(BytesOf) : [];

    /// <summary>Lists the known fields by number. Packed values come one by one.</summary>
    public IEnumerable<(ProtoField Field, IEnumerable<ArraySegment<byte>> Values, int Offset)> Fields()
    {
        for (int from = 0, to = 0; from < _runs.Count; from = to)
        {
            Run first = _runs[from];
            while (to < _runs.Count && _runs[to].Number == first.Number)
            {
                to++;
            }

            if (!IsUnknown(first))
            {
                ProtoField field = _type.ByNumber[first.Number];
                yield return (field, ValuesOf(field, from, to), first.Start);
            }
        }
    }

    public IEnumerable<ArraySegment<byte>> ValuesOf(ProtoField field) =>
        Fields().FirstOrDefault(one => one.Field == field).Values ?? [];

    private static bool IsUnknown(Run run) => run.Number == UnknownNumber;

    private ArraySegment<byte> BytesOf(Run run) => new(_bytes, run.Start, run.End - run.Start);

    private bool IsCleared(Run run) =>
        !IsUnknown(run) && _type.ByNumber[run.Number].Oneof is { } oneof && run.Start < _cases![oneof].Start;

    private void Add(ref TagReader reader)
    {
        int start = reader.Offset;
        uint tag = reader.ReadTag();
        WireType wire = TagReader.WireOf(tag);
        ProtoField? field = _type.ByNumber.GetValueOrDefault((int)(tag >> 3));
        field = wire == field?.Wire || (wire == WireType.Sized && field is { CanPack: true }) ? field : null;
        try
        {
            reader.ReadValue(tag);
        }
        catch (FormatException error) when (field is not null && error is not LimitException)
        {
            throw new FormatException($"field {JsonInput.Brief(field.Key)}: {error.Message}", error);
        }

        Run run = new(field?.Number ?? UnknownNumber, start, reader.Offset);
        if (field?.Oneof is { } oneof && (_cases ??= []).GetValueOrDefault(oneof).Number != run.Number)
        {
            _cases[oneof] = run;
        }

        if (_runs is [.., var last] && (last.Number, last.End) == (run.Number, run.Start))
        {
            _runs[^1] = last with { End = run.End };
        }
        else
        {
            _limit.Hold(BytesPerRun);
            _runs.Add(run);
        }
    }

    private IEnumerable<ArraySegment<byte>> ValuesOf(ProtoField field, int from, int to)
    {
        for (int i = from; i < to; i++)
        {
            TagReader reader = new(BytesOf(_runs[i]), _limit);
            while (!reader.IsAtEnd)
            {
                uint tag = reader.ReadTag();
                ArraySegment<byte> value = reader.ReadValue(tag);
                if (TagReader.WireOf(tag) == field.Wire)
                {
                    yield return value;
                    continue;
                }

                TagReader packed = new(value, _limit);
                while (!packed.IsAtEnd)
                {
                    yield return packed.ReadValue((uint)field.Wire);
                }
            }
        }
    }

    private readonly record struct Run(int Number, int Start, int End);
}
