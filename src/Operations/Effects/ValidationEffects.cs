using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Operations.Effects;

/// <summary>Asks a node to try a topic's validation before it is set.</summary>
/// <param name="Configs">The settings of the validation that the topic would have.</param>
/// <param name="IsNew">True for a topic that is being created, and so has no records.</param>
internal sealed record ValidationQuery(string Topic, Dictionary<string, string> Configs, bool IsNew);

/// <summary>What a node has found by trying a topic's newest records with a new validation or a new schema.</summary>
/// <param name="Tried">The number of records that were checked.</param>
/// <param name="Refused">The number of those that the topic takes now, but would refuse.</param>
/// <param name="Example">The place of one such record, and the reason.</param>
/// <param name="Skipped">The reason why some or all records were not tried, or null.</param>
internal sealed record ValidationFindings(
    int Tried = 0, int Refused = 0, string? Example = null, string? Skipped = null)
{
    /// <summary>The refused records by their cause, for the first causes.</summary>
    public RefusedRecords[]? Causes { get; init; }

    /// <summary>The topic's subject, if it has no schema by which a record could pass.</summary>
    public string? MissingSubject { get; init; }

    /// <summary>A question that names similar subjects, with a space before it.</summary>
    public string? Question { get; init; }

    /// <summary>Clauses on the parts of the schema by which the topic refuses what a serializer lets pass.</summary>
    public string[]? Caveats { get; init; }
}

/// <summary>The tried records that would be refused for one cause.</summary>
/// <param name="Example">The place of one of them, and the reason.</param>
internal sealed record RefusedRecords(string Cause, int Count, string Example);

/// <summary>The effects of a change in the schema validation of a topic. A refusal is final for a producer, so a team
/// should learn of it from the change, and not when production stops.</summary>
internal static class ValidationEffects
{
    private const int MaxCaveats = 3;

    /// <summary>Returns the effects of changing the configs of a topic.</summary>
    /// <param name="stored">The configs that are set on the topic; null if it is being created.</param>
    /// <param name="ask">Sends the query to a node.</param>
    public static async Task<Effect[]> OfChangeAsync(
        string topic, IEnumerable<(string Key, string? Value)>? stored, IEnumerable<ConfigChange> changes,
        Func<ValidationQuery, Task<ValidationFindings>> ask)
    {
        (string Key, string? Value)[] own =
            [.. changes.Select(one => (one.Name, one.Value)).Where(one => SchemaValidation.IsKey(one.Name))];
        if (own is [])
        {
            return [];
        }

        Dictionary<string, string> configs = ValidationOf([.. own, .. stored ?? []]);
        SchemaValidation? rules = SchemaValidation.Of(configs);
        IEnumerable<Effect> found = rules is null || rules == SchemaValidation.Of(ValidationOf(stored ?? []))
            ? []
            : Of(topic, rules, await ask(new(topic, configs, stored is null)));
        return [.. OfIdleSettings(configs, rules), .. found];

        static Dictionary<string, string> ValidationOf(IEnumerable<(string Key, string? Value)> all) =>
            all.DistinctBy(one => one.Key).Where(one => one.Value is not null && SchemaValidation.IsKey(one.Key))
                .ToDictionary(one => one.Key, one => one.Value!);
    }

    /// <param name="rules">The validation with which the records were tried.</param>
    public static IEnumerable<Effect> Of(string topic, SchemaValidation rules, ValidationFindings found)
    {
        bool onlyReports = rules.Mode == ValidationMode.Report;
        string verb = onlyReports ? "report" : "refuse";
        if (found.MissingSubject is { } subject)
        {
            string kind = rules.Strictness == Strictness.PlainJson ? "JSON Schema" : "schema";
            yield return Effect.Notice($"Subject '{subject}' has no {kind}, so topic '{topic}' will {verb} records "
                + $"until one is registered.{found.Question}");
        }

        if (found.Refused > 0)
        {
            yield return new(
                onlyReports ? EffectKind.Notice : EffectKind.Loss,
                $"With this change, topic '{topic}' would {verb} {found.Refused} of its newest "
                + $"{Amounts.Of(found.Tried, "record")}{CausesOf(found)}."
                + (onlyReports ? "" : " Producers do not send a refused record again."));
        }

        if (found.Skipped is { } reason)
        {
            yield return Effect.Notice($"{(found.Tried > 0 ? "Some" : "The")} records of topic '{topic}' were not "
                + $"tried with this change of its validation: {reason.TrimEnd('.')}.");
        }

        foreach (string caveat in (found.Caveats ?? []).Take(MaxCaveats))
        {
            yield return Effect.Notice($"Topic '{topic}' can {verb} records that a serializer has accepted: {caveat}.");
        }
    }

    private static string CausesOf(ValidationFindings found)
    {
        if (found.Causes is not { Length: > 1 } causes)
        {
            return $", such as {found.Example}";
        }

        int others = found.Refused - causes.Sum(one => one.Count);
        return string.Concat(causes.OrderByDescending(one => one.Count).Select(
                one => $". {Amounts.Of(one.Count, "record")} like {one.Example}"))
            + (others > 0 ? $". {Amounts.Of(others, "record")} with causes beyond the first {MismatchCauses.Max}" : "");
    }

    private static IEnumerable<Effect> OfIdleSettings(Dictionary<string, string> configs, SchemaValidation? rules)
    {
        if (configs.ContainsKey(SchemaValidation.ModeKey) && rules is null)
        {
            yield return Effect.Notice(
                $"The setting '{SchemaValidation.ModeKey}' has no effect while another one turns the validation of "
                + "values off.");
        }

        string strict = configs.GetValueOrDefault(SchemaValidation.StrictKey, "false").Trim();
        if (strict != "false" && rules is null or { Strictness: Strictness.Lenient })
        {
            yield return Effect.Notice(
                $"The setting '{SchemaValidation.StrictKey}' has no effect while the topic does not check payloads.");
        }
        else if (strict == SchemaValidation.PlainJsonValue && rules?.Strictness == Strictness.Strict)
        {
            yield return Effect.Notice($"The setting '{SchemaValidation.StrictKey}={strict}' acts as true while "
                + "another one keeps the topic from validating plain JSON.");
        }
    }
}
