using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Schemas.Tables;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Records.Produce.Encoders;

/// <param name="Index">The place of its cell in a row.</param>
internal sealed record TableColumn(int Index, string Name)
{
    /// <summary>True if the header gives it no name. It is then left out while its cells are empty.</summary>
    public bool IsUnnamed { get; init; }

    /// <summary>True for the column of the key, which the value's schema need not have.</summary>
    public bool IsKey { get; init; }

    public string Place => $"column {Index + 1} ({TextFile.Excerpt(Name)})";
}

/// <summary>Writes the rows of a table as JSON objects, with the types of a schema.</summary>
/// <remarks>Without a schema every cell stays a string, because the file does not say whether 007 or 1.200 is a number.
/// </remarks>
internal sealed class RowWriter
{
    private readonly JsonOutput _json = new();
    private readonly CellWriter _cells;
    private readonly Field _root;

    /// <exception cref="FormatException">The columns do not fit the schema.</exception>
    public RowWriter(FieldType record, IReadOnlyList<TableColumn> columns, CsvLayout layout)
    {
        _cells = new(_json, layout);
        _root = new("", record.Members is null ? throw new FormatException("the schema is not of a record") : record);
        foreach (TableColumn column in columns)
        {
            Bind(_root, column.Name, column);
        }

        RequireFields(_root, "");
    }

    /// <summary>Returns JSON that is valid until the next call.</summary>
    /// <exception cref="FormatException">A cell does not fit its field.</exception>
    public ReadOnlyMemory<byte> Write(string[] row)
    {
        _json.Clear();
        WriteRecord(_root, row);
        return _json.Written;
    }

    /// <summary>Returns the column whose cell holds the value of a field, or null.</summary>
    /// <param name="path">The names of the fields from the row down to that field.</param>
    public TableColumn? ColumnAt(IEnumerable<string> path)
    {
        Field? field = _root;
        foreach (string name in path)
        {
            field = field?.Children.GetValueOrDefault(name);
            if (field?.Column is { } column)
            {
                return column;
            }
        }

        return null;
    }

    private static void Bind(Field record, string path, TableColumn column)
    {
        if (record.Find(path) is { } member)
        {
            Field field = record.Add(member, record.Members[member]);
            field.Column = field is { Column: null, Children.Count: 0 } ? column : throw Twice(member);
        }
        else if (path.Split('.', 2) is [var first, var rest] && record.Find(first) is { } outer
            && record.Members[outer].Members is not null)
        {
            Field field = record.Add(outer, record.Members[outer]);
            Bind(field.Column is null ? field : throw Twice(outer), rest, column);
        }
        else if (record.Type.IsOpen || column.IsUnnamed)
        {
            FieldType type = record.Type.IsOpen ? FieldType.Text : new();
            record.Add(path, type with { IsOptional = column.IsUnnamed }).Column = column;
        }
        else if (!column.IsKey)
        {
            throw new FormatException($"the schema has no field for the column '{TextFile.Excerpt(column.Name)}'; its "
                + $"fields are {TextFile.Excerpt(string.Join(", ", record.Members.Keys))}; --columns gives other names "
                + "or leaves columns out, and --first-row header then skips the file's own names; "
                + "--skip-lines skips a title");
        }

        static FormatException Twice(string name) => new($"two columns are for the field '{name}'");
    }

    private static void RequireFields(Field record, string prefix)
    {
        foreach ((string name, FieldType type) in record.Members)
        {
            if (record.Children.GetValueOrDefault(name) is { Column: null } nested)
            {
                RequireFields(nested, $"{prefix}{name}.");
            }
            else if (type is { IsOptional: false, IsNullable: false } && !record.Children.ContainsKey(name))
            {
                throw new FormatException($"no column is for the field '{prefix}{name}', which the schema requires");
            }
        }
    }

    private static bool IsEmpty(Field field, string[] row) => field.Column is { } column
        ? string.IsNullOrWhiteSpace(row[column.Index])
        : AreEmpty(field.Children.Values, row);

    private static bool AreEmpty(IEnumerable<Field> fields, string[] row) => fields.All(field => IsEmpty(field, row));

    private void WriteRecord(Field record, string[] row)
    {
        _json.StartObject();
        for (int i = 0; i < record.Children.Count; i++)
        {
            Field field = record.Children.GetAt(i).Value;
            bool isAbsent = (field.Type.IsNullable || field.Type.IsOptional) && IsEmpty(field, row);
            if (isAbsent && !field.Type.IsNullable)
            {
                continue;
            }

            _json.Name(field.Name);
            if (isAbsent)
            {
                _json.Null();
            }
            else if (field.Column is not { } column)
            {
                WriteRecord(field, row);
            }
            else if (_cells.Write(field.Type, row[column.Index]) is { } error)
            {
                throw new FormatException($"{column.Place}: {error}");
            }
        }

        _json.EndObject();
    }

    /// <summary>A field that gets its value from one column, or a record whose fields do.</summary>
    private sealed class Field(string name, FieldType type)
    {
        public byte[] Name { get; } = Encoding.UTF8.GetBytes(name);

        public FieldType Type => type;

        public TableColumn? Column { get; set; }

        public OrderedDictionary<string, Field> Children { get; } = [];

        public OrderedDictionary<string, FieldType> Members => field ??= type.Members!();

        private ILookup<string, string> ByLetters => field ??= Members.Keys.ToLookup(LettersOf);

        /// <summary>Finds a member by its name, or by a spelling such as "Order ID" for <c>order_id</c>.</summary>
        public string? Find(string given)
        {
            if (Members.ContainsKey(given))
            {
                return given;
            }

            return ByLetters[LettersOf(given)].ToArray() is [var only] ? only : null;
        }

        public Field Add(string member, FieldType memberType)
        {
            Children.TryAdd(member, new(member, memberType));
            return Children[member];
        }

        private static string LettersOf(string text) =>
            string.Concat(text.Where(char.IsLetterOrDigit)).ToLowerInvariant();
    }
}
