using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Checks the rules of Avro's schema resolution, and that each value keeps its
/// <see cref="AvroMeaning"/>.</summary>
internal sealed class AvroComparison(ComparisonOptions options) : GraphComparison<AvroType>(options.Limit)
{
    // The field whose type is being compared, or null outside a record.
    private string? _field;

    // The last change of a meaning. A trial of a union's branches reports nothing, so this keeps the cause.
    private string? _changedMeaning;

    protected override void CompareTypes(AvroType reader, AvroType writer, string path)
    {
        if (writer.Kind == AvroKind.Union)
        {
            foreach ((int index, AvroType branch) in writer.Children.Index())
            {
                Compare(reader, branch, $"{path}/{index}");
            }
        }
        else if (reader.Kind == AvroKind.Union)
        {
            CompareBranches(reader, writer, path);
        }
        else if (HasOtherMeaning(reader, writer))
        {
            ReportMeaning(reader, writer, path);
        }
        else if (reader.Kind != writer.Kind)
        {
            ComparePromotion(reader, writer, path);
        }
        else if (reader.Children is [var element])
        {
            Compare(element, writer.Children[0], $"{path}/{AvroType.ElementKeyOf(reader.Kind)}");
        }
        else if (reader.Name is not null)
        {
            CompareNamed(reader, writer, path);
            CompareFields(reader, writer, path);
        }
    }

    private static string Shown(string path) => path.Length == 0 ? "/" : path;

    private static bool CanPromote(AvroKind writer, AvroKind reader) => reader switch
    {
        AvroKind.Long => writer is AvroKind.Int,
        AvroKind.Float => writer is AvroKind.Int or AvroKind.Long,
        AvroKind.Double => writer is AvroKind.Int or AvroKind.Long or AvroKind.Float,
        AvroKind.Bytes => writer is AvroKind.String,
        AvroKind.String => writer is AvroKind.Bytes,
        _ => false,
    };

    private static bool HasOtherMeaning(AvroType reader, AvroType writer) =>
        (reader.Kind == writer.Kind || CanPromote(writer.Kind, reader.Kind)) && !AvroMeaning.IsKept(reader, writer);

    private void CompareBranches(AvroType reader, AvroType writer, string path)
    {
        Limit.Step(reader.Children.Count / 16);
        AvroType[] candidates = [.. reader.Children.Where(branch => NamesMatch(branch, writer))];

        // A reader chooses its branch without a look at logical types, so another branch that fits does not help.
        AvroType? chosen = Array.Find(candidates, branch => branch.Kind == writer.Kind)
            ?? Array.Find(candidates, branch => CanPromote(writer.Kind, branch.Kind));
        if (chosen is not null && HasOtherMeaning(chosen, writer))
        {
            ReportMeaning(chosen, writer, path);
            return;
        }

        string? earlier = _changedMeaning;
        _changedMeaning = null;
        if (Array.Exists(candidates, branch => Reads(branch, writer)))
        {
            _changedMeaning = earlier;
            return;
        }

        Report(_changedMeaning ?? MessageOf(
            "MISSING_UNION_BRANCH",
            $"The {options.Reader} schema is missing a type inside a union field at path '{Shown(path)}' in "
            + $"the {options.Writer} schema",
            $"reader union lacking writer type: {writer.Kind.Upper()}"));
    }

    private void ReportMeaning(AvroType reader, AvroType writer, string path)
    {
        string place = _field is null ? $"the value at path '{Shown(path)}'" : $"the field '{_field}'";
        _changedMeaning = MessageOf(
            "LOGICAL_TYPE_MISMATCH",
            $"The logical type of {place} in the {options.Reader} schema does not match with the {options.Writer} "
            + "schema, so readers would get wrong values",
            $"reader type: {AvroMeaning.Describe(reader)}, writer type: {AvroMeaning.Describe(writer)}");
        Report(_changedMeaning);
    }

    private bool NamesMatch(AvroType reader, AvroType writer)
    {
        if (reader.Aliases.Count > 0)
        {
            Limit.Step(reader.Aliases.Count);
        }

        return reader.Name?.Simple == writer.Name?.Simple || reader.Aliases.Contains(writer.Name);
    }

    private void ComparePromotion(AvroType reader, AvroType writer, string path)
    {
        if (!CanPromote(writer.Kind, reader.Kind))
        {
            Report(
                "TYPE_MISMATCH",
                $"The type (path '{Shown(path)}') of a field in the {options.Reader} schema does not match with the "
                + $"{options.Writer} schema",
                $"reader type: {reader.Kind.Upper()} not compatible with writer type: {writer.Kind.Upper()}");
        }
    }

    private void CompareNamed(AvroType reader, AvroType writer, string path)
    {
        if (!NamesMatch(reader, writer))
        {
            Report(
                "NAME_MISMATCH", $"The name of the schema has changed (path '{path}/name')",
                $"expected: {writer.BranchName}");
        }

        if (reader.Size != writer.Size)
        {
            Report(
                "FIXED_SIZE_MISMATCH",
                $"The size of FIXED type field at path '{path}/size' in the {options.Reader} schema does not match "
                + $"with the {options.Writer} schema",
                $"expected: {writer.Size}, found: {reader.Size}");
        }

        string missing = string.Join(
            ", ",
            writer.Symbols.Select(Limit.Charge).Except(reader.Symbols.Select(Limit.Charge))
                .Order(StringComparer.Ordinal));
        if (missing.Length > 0 && reader.DefaultSymbol is null)
        {
            Report(
                "MISSING_ENUM_SYMBOLS",
                $"The {options.Reader} schema is missing enum symbols '[{missing}]' at path '{path}/symbols' in the "
                + $"{options.Writer} schema",
                $"[{missing}]");
        }
    }

    private void CompareFields(AvroType reader, AvroType writer, string path)
    {
        foreach ((int index, AvroField field) in reader.Fields.Values.Index())
        {
            string[] names =
                [.. field.Aliases.Prepend(field.Name).Select(Limit.Charge).Where(writer.Fields.ContainsKey)];
            if (names is [var name])
            {
                string? outer = _field;
                _field = field.Name;
                Compare(field.Type, writer.Fields[name].Type, $"{path}/fields/{index}/type");
                _field = outer;
            }
            else if (names.Length > 1)
            {
                string printed = new AvroPrinter(normalize: false, embedsImports: true).Print(writer);
                Limit.Step(printed.Length / 4);
                Report(
                    $"Unexpected exception during compatibility check: Reader record field {field.Name} "
                    + $"type:{field.Type.Kind.Upper()} pos:{index} matches multiple fields in writer record schema "
                    + printed);
            }
            else if (field is { HasDefault: false, Type.DefaultSymbol: not null })
            {
                // The writer lacks this field, and the default symbol of an enum is no default value for the field.
                // Avro for Java then compares the enum with the writer's whole record, and so reports a type mismatch.
                ComparePromotion(field.Type, writer, $"{path}/fields/{index}/type");
            }
            else if (!field.HasDefault)
            {
                Report(
                    "READER_FIELD_MISSING_DEFAULT_VALUE",
                    $"The field '{field.Name}' at path '{path}/fields/{index}' in the {options.Reader} schema has no "
                    + $"default value and is missing in the {options.Writer} schema",
                    field.Name);
            }
        }
    }

    private static string MessageOf(string type, string description, string detail) =>
        $"{{errorType:'{type}', description:'{description}', additionalInfo:'{detail}'}}";

    private void Report(string type, string description, string detail) => Report(MessageOf(type, description, detail));
}
