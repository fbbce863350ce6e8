using KRaftSharp.Registry.State;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>The routes under <c>/schemas</c>.</summary>
internal static class SchemaRoutes
{
    private const int MaxListed = 1000;

    public static RegistryRoute[] All =>
    [
        new("GET", "schemas/ids/*", Get) { IsStable = true },
        new("GET", "schemas/ids/*/schema", call => call.TextOf(ById(call, call.Arguments[0]))) { IsStable = true },
        new("GET", "schemas/ids/*/subjects", call => call.Page(Uses(call).Select(one => one.Subject))),
        new("GET", "schemas/ids/*/versions", call =>
            call.Page(Uses(call)).Select(one => new JsonMap { ["subject"] = one.Subject, ["version"] = one.Version })),
        new("GET", "schemas/guids/*", call =>
            call.Describe(
                ByGuid(call).MinBy(one => one.IsDeleted) ?? throw RegistryErrors.NoSchema(call.Arguments[0]))
                .Set("subject", null).Set("version", null).Set("id", null)) { IsStable = true },
        new("GET", "schemas/guids/*/ids", call => ByGuid(call).DistinctBy(one => one.Context)
            .OrderBy(one => one.Context, StringComparer.Ordinal)
            .Select(one => new JsonMap { ["context"] = one.Context, ["id"] = one.Id })),
        new("GET", "schemas/types", _ => Enum.GetValues<SchemaLanguage>().Select(language => language.Upper())),
        new("GET", "schemas", List),
    ];

    private static SchemaVersion ById(RegistryCall call, string? nameInError) =>
        call.State.FindById(RegistryCall.Number(call.Arguments[0]), call.QuerySubject)
        ?? throw RegistryErrors.NoSchema(nameInError);

    private static IEnumerable<SchemaVersion> ByGuid(RegistryCall call) =>
        Guid.TryParse(call.Arguments[0], out Guid guid) ? call.State.WithGuid(guid) : [];

    private static JsonMap Get(RegistryCall call)
    {
        SchemaVersion version = ById(call, call.Arguments[0]);
        return call.Describe(version).Set("id", null)
            .Set("maxId", call.Flag("fetchMaxId") ? call.State.MaxIds.GetValueOrDefault(version.Context) : null);
    }

    private static IEnumerable<SchemaVersion> Uses(RegistryCall call)
    {
        SchemaVersion version = ById(call, null);
        return call.State.WithId(version.Context, version.Id).Where(one => call.WithDeleted || !one.IsDeleted)
            .GroupBy(one => one.Subject, (_, same) => same.Last());
    }

    private static IEnumerable<JsonMap> List(RegistryCall call)
    {
        string? ruleType = call.Query("ruleType");
        ILookup<string, string> aliases = (call.Flag("aliases") ? call.WithPrefix(call.State.Configs.Keys, "") : [])
            .Where(name => call.Unalias(name) != name).ToLookup(call.Unalias);
        IEnumerable<SchemaVersion> versions =
            from subject in call.WithPrefix(call.State.Subjects.Keys, "").Union(aliases.Select(target => target.Key))
                .Order(StringComparer.Ordinal)
            let all = call.State.VersionsOf(subject, call.WithDeleted)
            from version in call.Flag("latestOnly") ? call.Counted(all).TakeLast(1) : call.Counted(all)
            where string.IsNullOrEmpty(ruleType)
                || DataContracts.RulesOf(version.Content.RuleSet).Any(rule => rule.String("type") == ruleType)
            select version;
        return call.Page(versions, MaxListed)
            .Select(one => call.Describe(one).SetList("aliases", aliases[one.Subject]));
    }
}
