using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

public enum CompatibilityLevel
{
    None,
    Backward,
    Forward,
    Full,
    BackwardTransitive,
    ForwardTransitive,
    FullTransitive,
}

internal enum CompatibilityPolicy
{
    Strict,
    Lenient,
}

internal enum SubjectMode
{
    Readwrite,
    Readonly,
    ReadonlyOverride,
    Import,
    Forward,
}

/// <summary>The config of a subject or context. A field that it does not set is null.</summary>
/// <param name="Group">The metadata property whose value must be equal for two versions to be compared.</param>
internal sealed record SubjectConfig(
    string? Alias, string? AliasForDeks, bool? Normalizes,
    bool? ValidatesFields, bool? ValidatesNewSchemas, bool? ValidatesRules,
    StoredName<CompatibilityLevel>? Level, StoredName<CompatibilityPolicy>? Policy, string? Group,
    JsonMap? DefaultMetadata, JsonMap? OverrideMetadata, JsonMap? DefaultRuleSet, JsonMap? OverrideRuleSet)
{
    public const string LevelKey = "compatibilityLevel";

    /// <summary>The level without _TRANSITIVE. For every value other than backward and forward, schemas are compared in
    /// both directions.</summary>
    public CompatibilityLevel? Direction => EnumNames.FromUpper<CompatibilityLevel>(Level?.Text.Split('_')[0]);

    public bool HasContracts => (DefaultMetadata ?? OverrideMetadata ?? DefaultRuleSet ?? OverrideRuleSet) is not null;

    public static SubjectConfig From(JsonMap json) => new(
        NotEmpty(json.String("alias")), NotEmpty(json.String("aliasForDeks")), json.Bool("normalize"),
        json.Bool("validateFields"), json.Bool("validateNewSchemas"), json.Bool("validateRules"),
        StoredName<CompatibilityLevel>.From(json.String(LevelKey)?.ToUpperInvariant()),
        StoredName<CompatibilityPolicy>.From(json.String("compatibilityPolicy")?.ToUpperInvariant()),
        NotEmpty(json.String("compatibilityGroup")),
        DataContracts.MergeMetadata(json.Map("defaultMetadata")),
        DataContracts.MergeMetadata(json.Map("overrideMetadata")),
        DataContracts.MergeRules(json.Map("defaultRuleSet")), DataContracts.MergeRules(json.Map("overrideRuleSet")));

    /// <summary>Returns the fields in their stored order.</summary>
    public JsonMap ToJson() => new JsonMap()
        .Set("alias", Alias).Set("aliasForDeks", AliasForDeks).Set("normalize", Normalizes)
        .Set("validateFields", ValidatesFields).Set("validateNewSchemas", ValidatesNewSchemas)
        .Set("validateRules", ValidatesRules)
        .Set(LevelKey, Level?.Text).Set("compatibilityPolicy", Policy?.Text).Set("compatibilityGroup", Group)
        .Set("defaultMetadata", DefaultMetadata).Set("overrideMetadata", OverrideMetadata)
        .Set("defaultRuleSet", DefaultRuleSet).Set("overrideRuleSet", OverrideRuleSet);

    public IEnumerable<SchemaVersion> VersionsToCheck(IEnumerable<SchemaVersion> newestFirst) => Level switch
    {
        null or { Known: CompatibilityLevel.None } => [],
        _ when Level.Text.EndsWith("TRANSITIVE", StringComparison.Ordinal) => newestFirst,
        _ => newestFirst.Take(1),
    };

    private static string? NotEmpty(string? text) => text is "" ? null : text;
}
