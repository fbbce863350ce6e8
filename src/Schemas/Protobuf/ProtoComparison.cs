using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Compares two .proto files: messages by name, fields by number.</summary>
internal sealed class ProtoComparison(ComparisonOptions options) : GraphComparison<ProtoBlock>(options.Limit)
{
    private readonly string _reader = $"{options.Reader} schema";
    private readonly string _writer = $"{options.Writer} schema";
    private readonly HashSet<ProtoBlock> _locals = [];

    protected override void CompareTypes(ProtoBlock reader, ProtoBlock writer, string path)
    {
        if (reader.Kind == BlockKind.File)
        {
            AddLocals(reader);
            AddLocals(writer);
            if (reader.FullName != writer.FullName)
            {
                Report("PACKAGE_CHANGED",
                    $"The package at '#/' in the {_reader} does not match the package in the {_writer}");
            }
        }

        foreach (ProtoBlock oneof in reader.All(BlockKind.Oneof))
        {
            CompareOneof(oneof, writer, Limit.Charge($"{path}/{oneof.Name}"));
        }

        CompareNumbers(reader, writer, path);
        var (read, written) = (reader.Messages.ToLookup(one => one.Name), writer.Messages.ToLookup(one => one.Name));
        foreach (ProtoBlock message in JavaHashSetOrder.Of(written.Concat(read).Select(same => same.Key))
            .SelectMany(name => written[name]).Where(one => one is { Kind: BlockKind.Message, IsMapEntry: false }))
        {
            string at = $"{path}/{message.Name}";
            if (read[message.Name].FirstOrDefault() is { } same)
            {
                Compare(same, message, at);
            }
            else
            {
                Report("MESSAGE_REMOVED", $"The {_reader} is missing a MESSAGE type at path '#{at}' in the {_writer}");
            }
        }
    }

    private void CompareNumbers(ProtoBlock reader, ProtoBlock writer, string path)
    {
        // A oneof may be removed as a whole, but not in part.
        HashSet<string> keptOneofs =
        [
            .. writer.All(BlockKind.Oneof)
                .Where(oneof => oneof.Fields.Exists(one => reader.ByNumber.ContainsKey(one.Number)))
                .Concat(reader.All(BlockKind.Oneof)).Select(oneof => oneof.Name),
        ];
        foreach (int number in reader.ByNumber.Keys.Union(writer.ByNumber.Keys).Order())
        {
            ProtoField? read = reader.ByNumber.GetValueOrDefault(number);
            ProtoField? written = writer.ByNumber.GetValueOrDefault(number);
            string at = Limit.Charge((read ?? written)!.Oneof is { } oneof
                ? $"{path}/{oneof.Name}/{number}"
                : $"{path}/{number}");
            if (read is not null && written is not null)
            {
                CompareFields(read, written, at);
            }
            else if (written?.Oneof is { } before && keptOneofs.Contains(before.Name))
            {
                Report("ONEOF_FIELD_REMOVED",
                    $"The {_reader} is missing a oneof field at path '#{at}' in the {_writer}");
            }
            else if (read?.Label == FieldLabel.Required)
            {
                Report("REQUIRED_FIELD_ADDED",
                    $"A required field  at path '#{at}' in the {_reader} is missing in the {_writer}");
            }
            else if (written?.Label == FieldLabel.Required)
            {
                Report("REQUIRED_FIELD_REMOVED",
                    $"The {_reader} is missing a required field at path: '#{at}' in the {_writer}");
            }
        }
    }

    /// <summary>Returns one kind for all scalars that can read each other; null for a message.</summary>
    private static FieldKind? ScalarKind(ProtoField field) => field.Kind switch
    {
        FieldKind.Message or FieldKind.Group => null,
        FieldKind.Enum or FieldKind.Int32 or FieldKind.Uint32 or FieldKind.Uint64 or FieldKind.Bool => FieldKind.Int64,
        FieldKind.Sint32 => FieldKind.Sint64,
        FieldKind.Sfixed32 => FieldKind.Fixed32,
        FieldKind.Sfixed64 => FieldKind.Fixed64,
        FieldKind.String => FieldKind.Bytes,
        var other => other,
    };

    private void AddLocals(ProtoBlock scope)
    {
        foreach (ProtoBlock message in scope.Messages)
        {
            _locals.Add(message);
            AddLocals(message);
        }
    }

    private void CompareOneof(ProtoBlock oneof, ProtoBlock writer, string path)
    {
        // The writer can set two of these fields at once unless they all come from one oneof.
        ProtoBlock?[] origins =
        [
            .. oneof.Fields.Select(field => field.Number).Distinct().Where(writer.ByNumber.ContainsKey)
                .Select(number => writer.ByNumber[number].Oneof),
        ];
        if (origins.Count(origin => origin is null) > 1)
        {
            Report(
                "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
                $"Multiple fields in the oneof at path '#{path}' in the {_reader} are outside a oneof in the "
                + _writer);
        }
        else if (origins.Distinct().Count() > 1)
        {
            Report(
                "FIELD_MOVED_TO_EXISTING_ONEOF",
                $"A field in the oneof at path '#{path}' in the {_reader} is outside an existing oneof in the "
                + _writer);
        }
    }

    private void CompareFields(ProtoField reader, ProtoField writer, string path)
    {
        string mismatch = Limit.Charge($"field at path '#{path}' in the {_reader} does not match");
        (FieldKind? read, FieldKind? written) = (ScalarKind(reader), ScalarKind(writer));
        if (read is not null && written is not null)
        {
            if (read != written)
            {
                Report("FIELD_SCALAR_KIND_CHANGED", $"The kind of a SCALAR {mismatch} its kind in the {_writer}");
            }
            else if (read != FieldKind.Bytes && (reader.Label, writer.Label) is ({ } now, { } before) && now != before)
            {
                Report("FIELD_NUMERIC_LABEL_CHANGED", $"The label for a NUMERIC {mismatch} its label in the {_writer}");
            }
        }
        else if (read != written || reader.Target!.IsMapEntry != writer.Target!.IsMapEntry)
        {
            Report("FIELD_KIND_CHANGED", $"The type of a {mismatch} the {_writer}");
        }
        else if (reader.Target.IsMapEntry)
        {
            CompareFields(reader.Target.Fields[0], writer.Target.Fields[0], path);
            CompareFields(reader.Target.Fields[1], writer.Target.Fields[1], path);
        }
        else if (!IsSameMessage(reader.Target, writer.Target, path))
        {
            Report("FIELD_NAMED_TYPE_CHANGED", $"The type of a MESSAGE {mismatch} its type in the {_writer}");
        }
    }

    /// <summary>True if two message types have the same name and are compatible. The content is compared here only for
    /// groups and imported messages. The file's own messages are compared where they are declared.</summary>
    private bool IsSameMessage(ProtoBlock reader, ProtoBlock writer, string path) =>
        (reader.Kind, reader.LocalName) == (writer.Kind, writer.LocalName)
        && ((reader.Kind == BlockKind.Message && _locals.Contains(reader) && _locals.Contains(writer))
            || Compare(reader, writer, path));

    private void Report(string type, string description) =>
        Report($"{{errorType:\"{type}\", description:\"{description}\"}}");
}
