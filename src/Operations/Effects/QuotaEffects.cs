using System.Globalization;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the <see cref="Effect"/>s of a change of quotas, so that the user can be told before it is made. It
/// names an unknown key, a name that probably matches no client, such as <c>User:alice</c> or <c>*</c>, and a change
/// that leaves the value as it is.</summary>
/// <param name="defaultName">The words with which the front end names a default quota.</param>
internal sealed class QuotaEffects(NodeFacts node, string defaultName)
{
    private const string UserPrefix = "User:";
    private const string Anonymous = "ANONYMOUS";

    private static readonly string[] AddressKeys = ["connection_creation_rate"];

    private static readonly string[] ClientKeys =
        ["producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"];

    /// <param name="values">A null value removes its quota.</param>
    /// <param name="stored">All quotas of the cluster; null if the caller may not read them.</param>
    public IEnumerable<Effect> Of(
        QuotaEntity entity, IReadOnlyDictionary<string, double?> values,
        IReadOnlyDictionary<QuotaEntity, IReadOnlyDictionary<string, double>>? stored) =>
    [
        .. values.Values.Any(value => value is not null) ? OfNames(entity) : [],
        .. values.Select(one => OfKey(entity, one.Key) switch
        {
            null => stored is null ? null : OfValue(entity, one.Key, one.Value, stored),
            var unknown when one.Value is null => Effect.Nothing(one.Key, $"Nothing to remove. {unknown.Text}"),
            var mistake => mistake,
        }).OfType<Effect>(),
    ];

    /// <summary>Returns the mistake if the entity can have no such quota. Call it before a value with a unit is read,
    /// because the key gives the unit.</summary>
    public static Effect? OfKey(QuotaEntity entity, string key)
    {
        string[] keys = entity.Parts.ContainsKey(QuotaEntity.Ip) ? AddressKeys : ClientKeys;
        return keys.Contains(key) ? null : Effect.Mistake($"The quota '{key}' is not known for {entity}."
            + (SimilarNames.Of(key, keys) is [var near, ..]
                ? $" Did you mean '{near}'?"
                : $" Use {string.Join(", ", keys)}."));
    }

    /// <summary>Finds the names that brokers store, as Kafka does, but that no client is likely to have.</summary>
    public IEnumerable<Effect> OfNames(QuotaEntity entity) =>
        from part in entity.Parts
        let reason = part.Value is null ? null : ReasonFor(part.Key, part.Value)
        where reason is not null
        select Effect.Notice($"The quota for {part.Key} '{part.Value}' applies only to exactly this name, so it "
            + $"probably limits nobody: {reason}.");

    private static Effect? OfValue(
        QuotaEntity entity, string key, double? value,
        IReadOnlyDictionary<QuotaEntity, IReadOnlyDictionary<string, double>> stored)
    {
        IReadOnlyDictionary<string, double>? own = stored.GetValueOrDefault(entity);
        if (own?.TryGetValue(key, out double old) == true)
        {
            return old == value
                ? Effect.Nothing(key, string.Create(
                    CultureInfo.InvariantCulture, $"Nothing to set: {key} of {entity} is already {old}."))
                : null;
        }

        if (value is not null)
        {
            return null;
        }

        string? nearest = stored.Where(one => one.Value.ContainsKey(key)).Select(one => $"{one.Key}")
            .MinBy(name => SimilarNames.Distance($"{entity}", name));
        return Effect.Nothing(key, $"Nothing to remove: {key} is not set for {entity}." + (own, nearest) switch
        {
            ({ Count: > 0 }, _) => $" It has {string.Join(" and ", own.Keys.Order(StringComparer.Ordinal))}.",
            (_, not null) => $" The nearest that has it is {nearest}.",
            _ => "",
        });
    }

    private string? ReasonFor(string type, string name) => name.ToLowerInvariant() switch
    {
        "*" or "<default>" or "(default)" or "user:*" => $"it is a literal name. For all, use {defaultName}",
        "default" when !defaultName.Contains($"'{name}'", StringComparison.Ordinal) =>
            $"it is a literal name. For all, use {defaultName}",
        "0.0.0.0" or "::" when type == QuotaEntity.Ip => $"no client has this address. For all, use {defaultName}",
        _ when name.Contains('*') => "'*' is no wildcard in a quota, and there are no prefixes",
        _ when name != name.Trim() => "the name starts or ends with a space",
        _ when name.StartsWith(UserPrefix, StringComparison.OrdinalIgnoreCase) =>
            $"unlike an ACL, a quota takes the user without '{UserPrefix}'. Use the user '{name[UserPrefix.Length..]}'",
        _ when type != QuotaEntity.User || name == Anonymous => null,
        _ when AclWarnings.IsSpacedSubject(name) => "the subject of a certificate has no spaces around its commas",
        _ when node.LacksLogins => $"no listener asks for credentials, so every client is the user '{Anonymous}'",
        _ => null,
    };
}
