using KRaftSharp.Cli.Input;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Builds the nodes of a YAML document from the parser's events. Scalars stay text, so 007 is a name.
/// </summary>
/// <remarks>The library's deserializer needs reflection, which the native binary lacks.</remarks>
internal sealed class YamlTree
{
    private const int MaxDepth = 20;
    private const int MaxValues = 2_000_000;

    private readonly Dictionary<AnchorName, (YamlValue Value, int Size)> _anchors = [];
    private readonly string _file;
    private readonly Scanner _scanner;
    private readonly Parser _parser;
    private int _values;

    private YamlTree(string file, TextReader text)
    {
        (_file, _scanner) = (file, new Scanner(text));
        _parser = new Parser(_scanner);
    }

    /// <exception cref="FormatException">The text is not one YAML document.</exception>
    public static YamlValue Parse(string file, string text)
    {
        using StringReader reader = new(text);
        YamlTree tree = new(file, reader);
        try
        {
            return tree.ReadDocument();
        }
        catch (YamlException error)
        {
            // For a syntax error, use the scanner's current position. The error for a tab has only the position of the
            // key above the tab.
            Mark end = error is SyntaxErrorException ? tree._scanner.CurrentPosition : error.End;
            string since = error.Start.Line < end.Line ? $" between line {error.Start.Line} and here" : "";
            throw tree.Error(end, $"invalid YAML{since}: {error.Message}");
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            // The scanner has no error of its own for some unclosed brackets and empty tags.
            throw tree.Error(tree._scanner.CurrentPosition, "invalid YAML; check the brackets and quotes up to here");
        }
    }

    private YamlValue ReadDocument()
    {
        _parser.Consume<StreamStart>();
        YamlValue? root = null;
        while (_parser.TryConsume<DocumentStart>(out _))
        {
            if (Read("the file", depth: 0) is { Content: not null } document)
            {
                root = root is null ? document : throw document.Error("a second document begins; join the two");
            }

            _parser.Consume<DocumentEnd>();
        }

        return root ?? throw Error(Mark.Empty, "the file is empty");
    }

    private YamlValue Read(string name, int depth)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            (YamlValue known, int size) = _anchors.TryGetValue(alias.Value, out var found)
                ? found
                : throw Error(alias.Start, $"no anchor &{alias.Value} is above; put text with a * in quotes");
            Count(alias, size, depth);
            return known with { Name = name, Place = PlaceOf(alias.Start) };
        }

        NodeEvent start = _parser.Consume<NodeEvent>();
        int before = _values;
        Count(start, 1, depth);
        YamlValue value = new(PlaceOf(start.Start), name, start switch
        {
            { Tag: { IsEmpty: false, IsLocal: true } } => throw Error(start.Start, $"unknown tag {start.Tag}"),
            Scalar { Style: ScalarStyle.Plain, Value: "" or "~" or "null" or "Null" or "NULL" } => null,
            Scalar scalar => scalar.Value,
            SequenceStart => ReadList($"an item of {name}", depth + 1),
            _ => ReadMap(depth + 1),
        });
        if (!start.Anchor.IsEmpty)
        {
            _anchors[start.Anchor] = (value, _values - before);
        }

        return value;
    }

    private List<YamlValue> ReadList(string name, int depth)
    {
        List<YamlValue> items = [];
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(Read(name, depth));
        }

        return items;
    }

    private OrderedDictionary<string, YamlValue> ReadMap(int depth)
    {
        OrderedDictionary<string, YamlValue> map = [];
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            YamlValue key = Read("a key", depth);
            string name = $"'{TextFile.Excerpt(key.Text())}'";
            if (!map.TryAdd(key.Text(), Read(name, depth) with { Place = key.Place }))
            {
                throw key.Error($"{name} is given twice");
            }
        }

        if (map.Remove("<<", out YamlValue? merged))
        {
            foreach ((string key, YamlValue value) in merged.OneOrMany().SelectMany(one => one.Map()))
            {
                map.TryAdd(key, value);
            }
        }

        return map;
    }

    private void Count(ParsingEvent at, int values, int depth)
    {
        _values += values;
        if (_values > MaxValues || depth > MaxDepth)
        {
            throw Error(at.Start, $"the file has more than {MaxValues} values or {MaxDepth} levels");
        }
    }

    private string PlaceOf(Mark mark) => $"{_file}, line {mark.Line}";

    private FormatException Error(Mark mark, string message) => new($"{PlaceOf(mark)}: {message}");
}
