using System.Text.Json;

namespace KRaftSharp.Server.Admin.Fields;

/// <summary>The parts of a request outside its body, which a field may repeat or belong to.</summary>
/// <param name="Parameters">The query parameters of the route.</param>
/// <param name="Query">Returns the value of a query parameter, or null.</param>
/// <param name="Arguments">The names and ids in the path.</param>
internal sealed record RequestUrl(
    IReadOnlyList<FieldName> Parameters, Func<string, string?> Query, IReadOnlyList<string> Arguments)
{
    private static readonly FieldName[] DryRuns =
        FieldName.ListOf("dry_run validate_only dry preview simulate check_only what_if noop");

    private static readonly FieldName[] RealRuns = FieldName.ListOf("execute apply");

    /// <summary>True if the request changes nothing, whatever its body says.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The name of the last of the <see cref="Arguments"/>, such as topic_name. It is the object that the
    /// request changes.</summary>
    public string? Target { get; init; }

    public string Path { get; init; } = "";

    public string DryRunAdvice { get; init; } = "Write ?dry_run=true in the URL";

    public static bool AsksForDryRun(FieldName name, string value) =>
        (IsOff(value) ? RealRuns : DryRuns).Any(name.IsVariantOf);

    /// <summary>Returns the query parameter that a field stands for, unless the URL says the same.</summary>
    public FieldName? Missed(FieldName name, string value) => Parameters.FirstOrDefault(parameter =>
        name.IsVariantOf(parameter)
        && !value.Equals(Query(parameter.Text) ?? "false", StringComparison.OrdinalIgnoreCase));

    /// <summary>True if a field only repeats a part of the URL, or switches something off that is not on.</summary>
    public bool Agrees(JsonMember member) => member.Kind == JsonTokenType.False
        || Arguments.Contains(member.Text) || Query(member.Name) == member.Text;

    /// <summary>True if a field such as topic_name or topic names another object than the URL does. The field can also
    /// be named after the collection in the path, as user is in /users/bob.</summary>
    public bool NamesOtherTarget(JsonMember member) => Target is not (null or "cluster_id")
        && (member.Name == Target || Target.Split('_').SkipLast(1).Contains(member.Name)
            || Path.Contains($"/{member.Name}s/{Arguments[^1]}", StringComparison.Ordinal))
        && member.Kind is JsonTokenType.String or JsonTokenType.Number && member.Text != Arguments[^1];

    private static bool IsOff(string value) => value is "false" or "False" or "0";
}
