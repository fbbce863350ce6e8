using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Gives the errors of a schema registry plain words and a remedy.</summary>
internal static class RegistryErrors
{
    public const int UnknownSubject = 40401;

    /// <summary>Returns null if there is nothing to add.</summary>
    public static ToolException? Explain(SchemaRegistryException error) => error.ErrorCode switch
    {
        0 => new(error.Message, "pass --registry URL; a node serves the registry on schema.registry.listeners"),
        401 => new(error.Message, "pass --command-config with SASL credentials or basic.auth.user.info=USER:PASSWORD"),
        403 => new(error.Message, "reading needs READ on the topic _schemas, and writing needs WRITE"),
        409 or 40901 => Incompatible("the schema is incompatible with an earlier version", [error.Message]),
        _ => HintOnReference(error.Message) is { } hint ? new(error.Message, hint) : null,
    };

    /// <summary>True if a registry has not responded, or cannot serve now. False for a refusal.</summary>
    public static bool IsOutage(Exception? error) =>
        error is SchemaRegistryException { IsTransient: true, Status: null or 429 or >= 500 };

    /// <summary>Returns null unless the error is that a schema uses a type from another file.</summary>
    public static string? HintOnReference(string message) =>
        message.Contains("not among the references", StringComparison.Ordinal)
            ? "Avro's own types are null, boolean, int, long, float, double, bytes and string. For a type of another "
                + "file, register the other schema first, and add --reference NAME=SUBJECT; NAME is the path in "
                + "Protobuf's import, the full name of Avro's type, or the $ref of JSON Schema"
            : null;

    /// <summary>Returns the error for a missing subject, with the subject that was probably meant.</summary>
    public static async Task<ToolException> OfUnknownSubjectAsync(
        SchemaRegistryClient registry, string subject, CancellationToken cancellation)
    {
        const string Values = "-value";
        string[] known = await SubjectsAsync(registry, cancellation);
        string hint = subject.EndsWith(Values, StringComparison.Ordinal) && known.Contains(subject[..^Values.Length])
            ? $"there is a subject '{subject[..^Values.Length]}', but serializers look for a topic's name with "
                + $"{Values}. Register the schema with 'kraftsharp schemas register {subject} FILE'"
            : SimilarNames.Hint(subject, known) ?? "'kraftsharp schemas list' shows the subjects, and 'kraftsharp "
                + "schemas register SUBJECT FILE' creates one";
        return new($"there is no subject '{subject}'", hint);
    }

    /// <summary>Returns the names for a suggestion. A hosted registry can refuse to list them.</summary>
    public static async Task<string[]> SubjectsAsync(SchemaRegistryClient registry, CancellationToken cancellation)
    {
        try
        {
            return [.. (await registry.ListAsync(withDeleted: false, cancellation)).Select(one => one.Subject)];
        }
        catch (SchemaRegistryException)
        {
            return [];
        }
    }

    public static ToolException Incompatible(string headline, IEnumerable<string> messages)
    {
        IReadOnlyList<SchemaReason> reasons = SchemaReasons.Explain(messages);
        return new ToolException(
            $"{headline}: {string.Join(' ', reasons.Select(reason => reason.Text))}",
            string.Join(' ', reasons.Select(reason => reason.Remedy).OfType<string>().Distinct().Append(
                "'kraftsharp schemas config SUBJECT --compatibility LEVEL' changes the rule.")));
    }
}
