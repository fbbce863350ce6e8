namespace KRaftSharp.Server.Admin.Fields;

/// <summary>The fields that a route reads from one object of its body.</summary>
internal sealed record BodyShape(IReadOnlyList<BodyField> Fields)
{
    /// <summary>The shape for a route that takes no body.</summary>
    public static BodyShape None { get; } = new([]);

    /// <summary>The shape of an object whose names the caller chooses.</summary>
    public static BodyShape Map { get; } = new([]) { IsMap = true };

    public bool IsMap { get; private init; }

    /// <summary>Fields of responses or of Confluent's API that would otherwise be taken for mistakes.</summary>
    public string[] Tolerated { get; init; } = [];

    /// <summary>Returns true for an unknown field that looks like a mistake, but whose value shows that it is none.
    /// </summary>
    public Func<JsonMember, BodyObject, bool>? IsHarmless { get; init; }

    /// <summary>A field whose absence means "all" or "delete". If a request lacks this field, an unknown field may have
    /// been meant for it, and is rejected unless it is a note (see <c>FieldName.IsNote</c>).</summary>
    public string? Decisive { get; init; }

    /// <summary>True if the route changes everything of its kind, so a parameter that selects a part is rejected.
    /// </summary>
    public bool ChangesAll { get; init; }

    /// <summary>The fields that hold a user's data. If a request has none of them, any unknown field may hold that
    /// data, and is rejected even if it has a name such as comment.</summary>
    public string[] Content { get; init; } = [];

    /// <summary>Returns warnings about fields that have no effect beside the others, or throws a
    /// <see cref="FieldException"/> if they contradict each other.</summary>
    public Func<BodyObject, IEnumerable<string>>? Review { get; init; }

    /// <summary>An example of a correct body, for the error about an unknown field when the decisive one is
    /// missing.</summary>
    public string? Example { get; init; }

    /// <summary>True for a record, its key or value, or a batch of records.</summary>
    public bool HoldsRecords => Content.Length > 0 || Fields.Any(one => one.Shape?.HoldsRecords == true);

    public BodyField? Find(string name) => Fields.FirstOrDefault(field => field.Name.Text == name);
}

/// <param name="Shape">The shape of the value or of its items. Null if the check does not look inside.</param>
internal sealed record BodyField(FieldName Name, BodyShape? Shape = null, bool IsRequired = false);
