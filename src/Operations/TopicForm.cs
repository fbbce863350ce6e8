using KRaftSharp.Quorum.Configs;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations;

/// <summary>The form of a stored key or value.</summary>
internal enum PartForm
{
    Text,
    Binary,
    IdInFront,
    IdInHeader,
}

/// <summary>The one rule for the form in which a topic's keys or values are written. <c>produce</c>, HTTP, the console
/// and <c>partitions for-key</c> use it.</summary>
/// <remarks>A value in another form than the others stops the topic's consumers, and such a key goes to another
/// partition. The user's choice is always followed. Without one, a tool encodes by the subject if
/// <see cref="DemandsId"/>, and <c>for-key</c> also if the newest keys have an id. The console starts from
/// <see cref="Form"/>. All of them show <see cref="Mismatch"/>.</remarks>
/// <param name="Subject">The topic's subject for this part, if it has one and the user may read it.</param>
internal sealed record TopicForm(string Topic, bool IsKey, string? Subject)
{
    /// <summary>Null if nothing tells the form.</summary>
    public PartForm? Form { get; private init; }

    /// <summary>A clause with the fact that gives the form. Null if the form is only a default.</summary>
    public string? Reason { get; private init; }

    /// <summary>True if the topic refuses a record without a schema id for this part.</summary>
    public bool DemandsId { get; private init; }

    public bool HasId => IsWithId(Form);

    /// <summary>True if the newest records give the form.</summary>
    private bool IsFromRecords { get; init; }

    private bool IsJsonSchema { get; init; }

    private string Part => IsKey ? "key" : "value";

    /// <summary>Returns null for a null or empty key or value, which fits any form.</summary>
    public static PartForm? FormOf(ReadOnlySpan<byte> data, ReadOnlySpan<byte> idHeader) => data switch
    {
        [] => null,
        _ when RecordDecoder.HasSchemaId(data, idHeader) => idHeader.IsEmpty ? PartForm.IdInFront : PartForm.IdInHeader,
        _ => IsColouredText(data) ? PartForm.Text : PartForm.Binary,
    };

    /// <summary>True if the topic refuses records for their keys, or for their values. A topic that only reports does
    /// not.</summary>
    public static bool IsEnforced(SchemaValidation? validation, bool isKey) =>
        validation is { Mode: not ValidationMode.Report } && validation.Sides.Any(side => side.IsKey == isKey);

    /// <summary>Asks a setting that allows only one form, then the newest records, and last the subject.</summary>
    /// <param name="isJsonSchema">True if the latest version of the subject is a JSON Schema.</param>
    public TopicForm Decide(SchemaValidation? validation, bool isJsonSchema, NewestRecords newest)
    {
        bool isEnforced = IsEnforced(validation, IsKey);
        bool allowsPlainJson = !IsKey && validation is { AllowsPlainJson: true } && (isJsonSchema || Subject is null);
        TopicForm plainJson = this with { Form = PartForm.Text, Reason = $"topic '{Topic}' validates plain JSON" };
        TopicForm withId = this with { Form = PartForm.IdInFront, IsJsonSchema = isJsonSchema };
        if (isEnforced && !allowsPlainJson)
        {
            return withId with { Reason = $"topic '{Topic}' demands a schema id", DemandsId = true };
        }

        if (isEnforced && validation!.Strictness == Strictness.PlainJson)
        {
            return plainJson;
        }

        IReadOnlyList<PartForm> seen = newest.FormsOf(IsKey);
        if (seen.Select(Certain).Distinct().ToArray() is [var only])
        {
            string which = seen.Count == 1 ? $"the newest {Part}" : $"each of the {seen.Count} newest {Part}s";
            string reason = $"{which} of topic '{Topic}' {Describe(only)}";
            return this with { Form = only, Reason = reason, IsFromRecords = true };
        }

        return (Subject, allowsPlainJson) switch
        {
            (null, _) => this,
            (_, false) => withId with { Reason = $"topic '{Topic}' has the subject '{Subject}'" },
            _ => isEnforced ? plainJson : withId,
        };
    }

    /// <summary>True if a setting or the newest records show that the stored bytes begin with the id of a schema of the
    /// subject. Producers hash those bytes, and an id in a header is no part of them.</summary>
    public bool BeginsWithId(NewestRecords newest) => HasId && Subject is not null && (DemandsId || IsFromRecords)
        && !newest.FormsOf(IsKey).Contains(PartForm.IdInHeader);

    /// <summary>Returns a sentence if a key or value has another form than the topic's, or else null.</summary>
    public string? Mismatch(PartForm? written)
    {
        if (written is not { } form || Reason is null)
        {
            return null;
        }

        // A setting or a subject says only whether there is an id. One in a header leaves plain JSON as it is.
        bool fitsSetting = HasId ? IsWithId(form) : form != PartForm.IdInFront;
        bool fits = IsFromRecords ? Certain(form) == Form : fitsSetting;
        string own = HasId && !IsWithId(form) ? "has no schema" : Describe(Certain(form));
        return fits ? null : $"The {Part} {own}, but {Reason}.";
    }

    /// <summary>Like <see cref="Mismatch"/>, but only if the evidence is strong enough to refuse a record whose form
    /// the user has not chosen. A JSON Schema alone is not, because its topic may be meant for plain JSON. Nor is a
    /// stray byte among lines of text.</summary>
    public string? Contradiction(PartForm? written) =>
        (IsJsonSchema && !DemandsId) || (Form == PartForm.Text && written == PartForm.Binary)
            ? null
            : Mismatch(written);

    /// <summary>Like <see cref="Mismatch"/>, with the consequence for a record that is written.</summary>
    /// <param name="howToEncode">The front end's way to encode by the subject.</param>
    public string? Warning(PartForm? written, string howToEncode)
    {
        if (Mismatch(written) is not { } mismatch)
        {
            return null;
        }

        string expected = Form switch
        {
            PartForm.Text => "plain JSON or text",
            PartForm.Binary => "that form",
            _ => IsWithId(written) ? "the id there" : "a schema",
        };
        return $"{mismatch} Consumers that expect {expected} can fail at such a record"
            + (IsKey ? ", and it neither replaces nor deletes the same key in the other form." : ".")
            + (HasId && !IsWithId(written) && Subject is not null
                ? $" To encode it by subject '{Subject}', {howToEncode}."
                : "");
    }

    // Log lines can have a terminal's colour codes.
    private static bool IsColouredText(ReadOnlySpan<byte> bytes)
    {
        while (bytes.IndexOf("\e["u8) is >= 0 and int code && PlainFormat.IsText(bytes[..code]))
        {
            bytes = bytes[(code + 1)..];
        }

        return PlainFormat.IsText(bytes);
    }

    private static bool IsWithId(PartForm? form) => form is PartForm.IdInFront or PartForm.IdInHeader;

    private static string Describe(PartForm form) => form switch
    {
        PartForm.Text => "is text",
        PartForm.Binary => "is binary",
        PartForm.IdInFront => "begins with a schema id",
        _ => "has its schema id in a header",
    };

    // A long above 16 million begins like a schema id. So without a subject for keys, such a key is only binary.
    private PartForm Certain(PartForm form) =>
        IsKey && Subject is null && form == PartForm.IdInFront ? PartForm.Binary : form;
}
