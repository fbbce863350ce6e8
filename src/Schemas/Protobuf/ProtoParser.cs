using System.Text;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Parses the text of one .proto file: proto2, proto3 or an edition.</summary>
internal sealed class ProtoParser(string text, WorkLimit limit)
{
    public const int MaxDepth = 32;

    // The memory of the parts of a file, without their words.
    public const int BytesPerBlock = 512;
    public const int BytesPerField = 256;
    private const int BytesPerValue = 96;

    private readonly ProtoLexer _input = new(text, limit);
    private readonly ProtoFile _file = new();
    private int _depth;

    public ProtoFile Parse()
    {
        limit.Scan(text.Length);
        if (_input.Accept("syntax"))
        {
            _file.Syntax = Assigned() is ("proto2" or "proto3") and var syntax
                ? syntax
                : throw _input.Error("the syntax must be proto2 or proto3");
        }
        else if (_input.Accept("edition"))
        {
            _file.Edition = Assigned() is ("2023" or "2024") and var edition
                ? edition
                : throw _input.Error("the edition must be 2023 or 2024");
        }

        while (!_input.IsAtEnd)
        {
            Statement(_file.Root, null, 0);
        }

        return _file;
    }

    private string Assigned()
    {
        _input.Expect('=');
        string value = _input.String();
        _input.Expect(';');
        return value;
    }

    private int Deeper(int depth) =>
        depth < MaxDepth ? depth + 1 : throw _input.Error($"the nesting is deeper than {MaxDepth} levels");

    /// <summary>Counts a part that is printed on a line of its own, with its indentation.</summary>
    private void Hold(int bytes, int depth)
    {
        limit.Step();
        limit.Hold(bytes + (2L * depth * ProtoLexer.BytesPerCharacter));
    }

    private ProtoBlock Body(ProtoBlock block, ProtoBlock? parent, int depth)
    {
        Hold(BytesPerBlock, depth);
        parent?.Blocks.Add(block);
        depth = Deeper(depth);
        _input.Expect('{');
        while (!_input.Accept('}'))
        {
            Statement(block, parent, depth);
        }

        return block;
    }

    private void Statement(ProtoBlock block, ProtoBlock? parent, int depth)
    {
        if (_input.Accept(';'))
        {
            return;
        }

        _depth = depth;
        Hold(BytesPerField, depth);
        string word = _input.Word();
        switch (block.Kind == BlockKind.Group ? BlockKind.Message : block.Kind, word)
        {
            case (not BlockKind.Extend, "option"):
                block.Options.Add(Option());
                break;
            case (BlockKind.File, "package") when _file.Package is null:
                _file.Package = _input.Word();
                break;
            case (BlockKind.File, "import"):
                _file.Imports.Add((ImportModifier(), _input.String()));
                break;
            case (BlockKind.File or BlockKind.Message, "message" or "enum" or "extend"):
            case (BlockKind.File, "service") or (BlockKind.Message, "oneof"):
                BlockKind kind = EnumNames.FromLower<BlockKind>(word)!.Value;
                string name = kind == BlockKind.Extend ? _input.Word() : _input.Identifier();
                Body(new ProtoBlock(kind, name), block, depth);
                return;
            case (BlockKind.Message or BlockKind.Enum, "reserved") or (BlockKind.Message, "extensions"):
                block.Ranges.Add((EnumNames.FromLower<RangeKind>(word)!.Value, Ranges(block.MaxNumber)));
                break;
            case (BlockKind.Service, "rpc"):
                block.Methods.Add(Method());
                return;
            case (BlockKind.Enum, _):
                _input.Expect('=');
                block.Fields.Add(new ProtoField(null, "", word, _input.Integer()) { Options = FieldOptions() });
                break;
            case (BlockKind.Message or BlockKind.Oneof or BlockKind.Extend, _):
                Field(word, block, parent!, depth);
                return;
            default:
                throw _input.Error($"unexpected '{word}'");
        }

        _input.Expect(';');
    }

    private ImportKind ImportModifier()
    {
        if (_input.Accept("public"))
        {
            return ImportKind.Public;
        }

        return _input.Accept("weak") ? ImportKind.Weak : ImportKind.Plain;
    }

    private void Field(string word, ProtoBlock block, ProtoBlock parent, int depth)
    {
        FieldLabel? label = EnumNames.FromLower<FieldLabel>(word);
        string type = label is null ? word : _input.Word();
        string? key = null;
        if (type == "map" && _input.Accept('<'))
        {
            key = _input.Word();
            _input.Expect(',');
            type = _input.Word();
            _input.Expect('>');
        }

        ProtoBlock? oneof = block.Kind == BlockKind.Oneof ? block : null;
        bool takesLabel = key is null && oneof is null;
        if (label is null && takesLabel && _file.IsProto2)
        {
            throw _input.Error("a proto2 field must be optional, required or repeated");
        }

        if ((label is not null && !takesLabel) || (label == FieldLabel.Required && !_file.IsProto2))
        {
            throw _input.Error($"'{word}' is not allowed here");
        }

        string name = _input.Identifier();
        _input.Expect('=');

        // Accept any 32-bit number, because Confluent's registry also stores fields whose number no tag can hold.
        int number = _input.Integer();
        List<ProtoOption> options = FieldOptions();
        ProtoBlock? group = null;
        if (type == "group" && key is null && _input.Peek() == '{')
        {
            ProtoBlock scope = block.Kind is BlockKind.Oneof or BlockKind.Extend ? parent : block;
            group = Body(new ProtoBlock(BlockKind.Group, name), scope, depth);
            (type, name) = (name, name.ToLowerInvariant());
        }
        else
        {
            _input.Expect(';');
        }

        ProtoField field =
            new(label, type, name, number) { MapKey = key, Group = group, Oneof = oneof, Options = options };
        block.Fields.Add(field);
        _file.NameUses += field.Kind is null ? 1 : 0;
        if (oneof is not null)
        {
            parent.Fields.Add(field);
        }
    }

    private List<ProtoRange> Ranges(int max)
    {
        List<ProtoRange> ranges = [];
        do
        {
            Hold(2 * BytesPerValue, _depth);
            if (_input.IsAtString
                || (_file.Edition is not null && (char.IsAsciiLetter(_input.Peek()) || _input.Peek() == '_')))
            {
                ranges.Add(new ProtoRange(0, 0, _input.IsAtString ? _input.String() : _input.Word()));
                continue;
            }

            int first = _input.Integer();
            bool hasEnd = _input.Accept("to");
            int last = hasEnd ? End() : first;
            ranges.Add(new ProtoRange(first, last) { HasEnd = hasEnd });
        }
        while (_input.Accept(','));

        // A descriptor and the normalized text repeat the options for each range, so count their cost for each.
        (long held, long uses) = (limit.HeldBytes, _file.NameUses);
        List<ProtoOption> options = FieldOptions();
        limit.Hold((limit.HeldBytes - held) * (ranges.Count - 1));
        _file.NameUses += (_file.NameUses - uses) * (ranges.Count - 1);
        return ranges.ConvertAll(range => range with { Options = options });

        int End() => _input.Accept("max") ? max : _input.Integer();
    }

    private ProtoMethod Method()
    {
        string name = _input.Identifier();
        (bool streamsInput, string input) = Argument();
        (bool streamsOutput, string output) =
            _input.Accept("returns") ? Argument() : throw _input.Error("expected 'returns'");
        List<ProtoOption> options = _input.Accept(';') ? [] : Body(new(BlockKind.Rpc, name), null, 0).Options;
        return new ProtoMethod(name, input, streamsInput, output, streamsOutput, options);
    }

    private (bool IsStream, string Type) Argument()
    {
        _input.Expect('(');
        _file.NameUses++;
        (bool, string) argument = (_input.Accept("stream"), _input.Word());
        _input.Expect(')');
        return argument;
    }

    private List<ProtoOption> FieldOptions() => _input.Accept('[') ? Items(Option) : [];

    private List<T> Items<T>(Func<T> read)
    {
        List<T> items = [];
        while (!_input.Accept(']'))
        {
            items.Add(read());
            if (_input.Peek() != ']')
            {
                _input.Expect(',');
            }
        }

        return items;
    }

    private ProtoOption Option()
    {
        StringBuilder name = new();
        do
        {
            name.Append(_input.Accept('(') ? Enclosed('(', ')') : _input.Word());
        }
        while (_input.Peek() is '.' or '(');
        _input.Expect('=');
        string path = name.ToString();

        // The normalized text has a level of braces for each part of the option's name, so count memory for each.
        int parts = Deeper(path.Count(letter => letter == '.'));
        Hold(BytesPerField * parts, _depth * parts);
        return new ProtoOption(path, Value(0, path));
    }

    private string Enclosed(char open, char close)
    {
        string word = _input.Word();
        _input.Expect(close);
        return open + word + close;
    }

    /// <param name="option">The name of the option. The normalized text repeats it for each item of a list.</param>
    private object? Value(int depth, string option = "")
    {
        depth = Deeper(depth);
        _file.NameUses += option is ['(', ..] ? 1 : 0;
        limit.Hold((long)ProtoLexer.BytesPerCharacter * option.Length);
        Hold(_input.Peek() is '{' or '[' ? BytesPerField : BytesPerValue, _depth + depth);
        if (_input.Accept('['))
        {
            return Items(() => Value(depth, option));
        }

        if (!_input.Accept('{'))
        {
            return _input.IsAtString ? _input.String() : new BareWord(_input.Word());
        }

        JsonMap map = [];
        while (!_input.Accept('}'))
        {
            string key = _input.Accept('[') ? Enclosed('[', ']') : _input.Word();
            _input.Accept(':');
            ProtoOptionValues.Append(map, key, Value(depth));
            _ = _input.Accept(',') || _input.Accept(';');
        }

        return map;
    }
}
