using System.Globalization;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Protobuf.ProtoStrings;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Prints a .proto file in the layout that Confluent's registry stores.</summary>
/// <param name="normalizer">The linked types. If given, names are written in full and lists are sorted.</param>
internal sealed class ProtoPrinter(ProtoPool? normalizer = null, bool omitsExtensions = false)
{
    private readonly WorkLimit _limit = new();
    private bool _hasEdition;

    private bool Normalizes => normalizer is not null;

    public string Print(ProtoFile file)
    {
        ProtoBlock root = file.Root;
        _hasEdition = file.Edition is not null;
        var imports = Normalizes
            ? file.Imports.Distinct().OrderBy(import => import.Path, StringComparer.Ordinal)
            : file.Imports.AsEnumerable();
        bool showsSyntax = file.Syntax is not null && !(Normalizes && file.IsProto2);
        string syntax = showsSyntax ? $"syntax = {Quote(file.Syntax!)};\n" : "";
        string edition = file.Edition is null ? "" : $"edition = \"{file.Edition}\";\n";
        string package = file.Package is null ? "" : $"package {file.Package};\n";
        return syntax + edition + package + Sections(
            imports.OrderBy(import => import.Kind).Select(import => Import(import.Kind, import.Path)),
            Statements(root.Options, root), Types(root), Extends(root), root.All(BlockKind.Service).Select(Service));
    }

    private static string Import(ImportKind kind, string path) =>
        $"import {Prefix(kind == ImportKind.Plain ? null : kind.Lower())}{Quote(path)};\n";

    private static string Prefix(string? word) => string.IsNullOrEmpty(word) ? "" : word + " ";

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Joins groups of lines, with a line break before each group that is not empty.</summary>
    private static string Sections(params IEnumerable<string>[] groups) =>
        string.Concat(groups.Select(group => string.Concat(group) is { Length: > 0 } text ? "\n" + text : ""));

    /// <summary>Spells a number in decimal digits. Like Confluent's registry, it keeps at most three digits after the
    /// point.</summary>
    private static string NormalNumber(string word) => ProtoLexer.IntegerOf(word) switch
    {
        { } integer => JsonText.ScalarText(integer)!,
        _ when double.TryParse(word, CultureInfo.InvariantCulture, out double real) && double.IsFinite(real) =>
            real.ToString("0.###", CultureInfo.InvariantCulture),
        _ => word,
    };

    /// <summary>Returns the name of an option without its parentheses and the path that follows them.</summary>
    private static string RootOf(ProtoOption option) => option.Name.TrimStart('(').Split(')')[0];

    private static bool IsIdentifier(string name) => name is [var first, ..] && !char.IsDigit(first)
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');

    // Editions write reserved names without quotes.
    private string Range(ProtoRange range, int max) => range switch
    {
        { Name: { } name } => _hasEdition && IsIdentifier(name) ? name : Quote(name),
        _ when range.First == range.Last && (Normalizes || !range.HasEnd) => Number(range.First),
        _ => $"{Number(range.First)} to {(range.Last == max ? "max" : Number(range.Last))}",
    };

    // The empty lines inside a nested declaration are indented too.
    private string Indent(string lines) => _limit.Charge("  " + lines[..^1].Replace("\n", "\n  ") + "\n");

    private string Braces(string head, params IEnumerable<string>[] groups) =>
        $"{head} {{{Sections([.. groups.Select(group => group.Select(Indent))])}}}\n";

    private string Listed(char open, IEnumerable<string> items, char close) =>
        $"{open}\n{(string.Join(",\n", items) is { Length: > 0 } text ? Indent(text + "\n") : "")}{close}";

    private string Bracketed(IEnumerable<string> items) =>
        items.ToArray() is var all && all is [var only] ? $"[{only}]" : Listed('[', all, ']');

    private string Suffix(IEnumerable<ProtoOption> options, ProtoBlock scope) =>
        Options(options, scope).ToArray() is [_, ..] printed ? " " + Bracketed(printed) : "";

    private IEnumerable<string> Types(ProtoBlock scope) => scope.All(BlockKind.Message)
        .Where(message => !(Normalizes && message.IsMapEntry))
        .Select(message => Message($"message {message.Name}", message))
        .Concat(scope.All(BlockKind.Enum).Select(type => Braces(
            $"enum {type.Name}",
            Ranges(type, RangeKind.Reserved).Concat(Statements(type.Options, type))
                .Concat(Fields(type.Fields, type)))));

    private string Message(string head, ProtoBlock message)
    {
        ILookup<bool, ProtoField> byGroup = message.Fields.Where(field => field.Oneof is null).ToLookup(IsGroup);
        IEnumerable<ProtoBlock> oneofs = Normalizes
            ? message.All(BlockKind.Oneof).OrderBy(oneof => oneof.Fields.Min(field => (int?)field.Number))
            : message.All(BlockKind.Oneof);
        return Braces(
            head, Ranges(message, RangeKind.Reserved), Statements(message.Options, message),
            Fields(byGroup[false], message),
            oneofs.Select(oneof =>
                Braces($"oneof {oneof.Name}", Statements(oneof.Options, message), Fields(oneof.Fields, message))),
            Fields(byGroup[true], message), omitsExtensions ? [] : Ranges(message, RangeKind.Extensions),
            Extends(message), Types(message));
    }

    private static bool IsGroup(ProtoField field) => field.Group is not null;

    private IEnumerable<string> Extends(ProtoBlock scope)
    {
        IEnumerable<ProtoBlock> extends = omitsExtensions ? [] : scope.All(BlockKind.Extend);
        return Normalizes
            ? extends.GroupBy(extend => extend.FullName).Select(same =>
                Braces($"extend {same.Key}", Fields(same.SelectMany(extend => extend.Fields), scope)))
            : extends.Select(extend => Braces($"extend {extend.Name}", Fields(extend.Fields, scope)));
    }

    private IEnumerable<string> Ranges(ProtoBlock block, RangeKind kind)
    {
        IEnumerable<List<ProtoRange>> statements = Normalizes
            ? block.RangesOf(kind).OrderBy(range => range.Name, StringComparer.Ordinal).ThenBy(range => range.First)
                .Select(range => new List<ProtoRange> { range })
            : block.Ranges.Where(statement => statement.Kind == kind).Select(statement => statement.Ranges);
        return statements.Select(ranges =>
            $"{kind.Lower()} {string.Join(", ", ranges.Select(range => Range(range, block.MaxNumber)))}"
            + $"{Suffix(ranges[0].Options, block)};\n");
    }

    private IEnumerable<string> Fields(IEnumerable<ProtoField> fields, ProtoBlock scope) =>
        (Normalizes ? fields.OrderBy(one => one.Number).ThenBy(one => one.Name, StringComparer.Ordinal) : fields)
            .Select(field => Field(field, scope));

    private string Field(ProtoField field, ProtoBlock scope)
    {
        string suffix =
            Suffix(field.Options.OrderBy(one => one.Name switch { "default" => 1, "json_name" => 2, _ => 0 }), scope);
        if (field.Group is { } group)
        {
            string head = $"{Prefix(field.Label?.Lower())}group {group.Name} = {Number(field.Number)}";
            return Message(head + suffix, group);
        }

        string type = field switch
        {
            { Target: { IsMapEntry: true, Fields: [var key, var value] } } when Normalizes =>
                $"map<{key.Type}, {value.Target?.FullName ?? value.Type}>",
            { MapKey: { } key } => $"map<{key}, {field.Type}>",
            _ => Prefix(field.Label?.Lower()) + (Normalizes ? field.Target?.FullName ?? field.Type : field.Type),
        };
        return $"{Prefix(type)}{field.Name} = {Number(field.Number)}{suffix};\n";
    }

    private string Service(ProtoBlock service)
    {
        return Braces($"service {service.Name}", Statements(service.Options, service), service.Methods.Select(Method));

        string Method(ProtoMethod method)
        {
            string head = $"rpc {method.Name} ({Argument(method.StreamsInput, method.Input)}) "
                + $"returns ({Argument(method.StreamsOutput, method.Output)})";
            string[] options = [.. Statements(method.Options, service)];
            return (options.Length == 0 ? head : Braces(head, options.AsEnumerable())[..^1]) + ";\n";
        }

        string Argument(bool isStream, string type) =>
            (isStream ? "stream " : "") + (normalizer?.Type(type, service.FullName).FullName ?? type);
    }

    private IEnumerable<string> Statements(List<ProtoOption> options, ProtoBlock scope) =>
        Options(options, scope).Select(option => $"option {option};\n");

    private IEnumerable<string> Options(IEnumerable<ProtoOption> options, ProtoBlock scope)
    {
        if (normalizer is not null)
        {
            // A custom option whose definition is missing stays as it was written.
            (ProtoOption Given, ProtoOption? Known)[] all =
                [.. options.Select(option => (option, normalizer.Resolve(option, scope.FullName)))];
            JsonMap known = ProtoOptionValues.Merge(all.Select(one => one.Known).OfType<ProtoOption>());
            options = ProtoOptionValues.Split(known).Concat(from one in all where one.Known is null select one.Given)
                .OrderBy(RootOf, StringComparer.Ordinal);
        }

        return options
            .Where(option => !omitsExtensions || option.Name[0] != '('
                || option.Name.StartsWith("(confluent.", StringComparison.Ordinal))
            .Select(option => $"{option.Name} = "
                + (option.Value is List<object?> list ? Bracketed(list.Select(Value)) : Value(option.Value)));
    }

    private string Value(object? value) => value switch
    {
        string text => Quote(text),
        JsonMap map => Listed(
            '{',
            map.Where(entry => !(Normalizes && entry.Value is List<object?> and []))
                .Select(entry => $"{entry.Key}: {Value(entry.Value)}"),
            '}'),
        List<object?> and [var only] when Normalizes => Value(only),
        List<object?> list => Listed('[', list.Select(Value), ']'),
        BareWord word when Normalizes => NormalNumber(word.Text),
        _ => JsonText.ScalarText(value)!,
    };
}
