using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>The routes for configs, modes and contexts.</summary>
internal static class ScopeRoutes
{
    private const string Level = SubjectConfig.LevelKey;

    public static RegistryRoute[] All =>
    [
        .. WithSubject("GET", "config", GetConfig), .. WithSubject("PUT", "config", PutConfig),
        .. WithSubject("DELETE", "config", DeleteConfig), .. WithSubject("GET", "mode", GetMode),
        .. WithSubject("PUT", "mode", PutMode), .. WithSubject("DELETE", "mode", DeleteMode),
        new("GET", "contexts", call => call.Page(call.State.Contexts
            .Where(context => context.StartsWith(call.Query("contextPrefix") ?? "", StringComparison.Ordinal)))),
        new("DELETE", "contexts/*", DeleteContext),
    ];

    private static RegistryRoute[] WithSubject(string method, string path, Func<RegistryCall, object?> handle) =>
        [new(method, path, handle), new(method, path + "/*", handle)];

    /// <summary>True for the scopes that report the server's default when nothing is stored.</summary>
    private static bool IsTop(string scope) => scope is "" or SubjectNames.Global;

    private static JsonMap Mode(StoredName<SubjectMode>? mode) => new JsonMap().Set("mode", mode?.Text);

    private static JsonMap? OwnConfig(RegistryCall call)
    {
        JsonMap? own = call.State.Configs.GetValueOrDefault(call.Scope)?.ToJson();
        return own is not null || IsTop(call.Scope)
            ? new JsonMap { [Level] = call.Change.Options.DefaultLevel.Upper() }.SetAll(own)
            : null;
    }

    private static StoredName<SubjectMode>? OwnMode(RegistryCall call) =>
        call.State.Modes.GetValueOrDefault(call.Scope) ?? (IsTop(call.Scope) ? RegistryChange.DefaultMode : null);

    private static JsonMap GetConfig(RegistryCall call) => call.Flag("defaultToGlobal")
        ? call.Change.InheritedFields(call.Scope)
        : OwnConfig(call) ?? throw RegistryError.LevelNotConfigured.With(
            $"Subject '{call.Scope}' does not have subject-level compatibility configured");

    private static JsonMap PutConfig(RegistryCall call)
    {
        JsonMap body =
            call.Change.AdmitRules(call.Change.AdmitRules(call.ReadBody(), "defaultRuleSet"), "overrideRuleSet");

        // A request calls the level "compatibility", and a GET response calls it "compatibilityLevel". Accept both,
        // because callers edit a response and send it back.
        if (body.Get(Level) is null or "")
        {
            body.Remove(Level);
        }

        if (body.Remove("compatibility", out object? given))
        {
            body[Level] = given;
        }

        JsonMap old = call.State.Configs.GetValueOrDefault(call.Scope)?.ToJson() ?? [];
        SubjectConfig config = SubjectConfig.From(old.SetAll(body));
        if (config.Level is { Known: null })
        {
            throw RegistryError.InvalidCompatibility.With(
                "Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, "
                + "forward_transitive, and full_transitive");
        }

        if (config.Policy is { Known: null })
        {
            throw RegistryError.InvalidCompatibility.With(
                "Invalid compatibility policy. Valid values are strict and lenient");
        }

        call.Change.RequireWritable(RegistryChange.Valid(call.Scope, allowsScope: true));
        call.Change.Add(SchemaRecord.OfSubject(RecordType.Config, call.Scope, config.ToJson()));
        return config.ToJson().Set("compatibility", config.Level?.Text).Set(Level, null);
    }

    private static JsonMap DeleteConfig(RegistryCall call)
    {
        JsonMap config = OwnConfig(call) ?? throw RegistryErrors.NoSubject(call.Scope);
        call.Change.RequireWritable(call.Scope);
        call.Change.Add(SchemaRecord.OfSubject(RecordType.Config, call.Scope, null));
        return config;
    }

    private static JsonMap GetMode(RegistryCall call) => Mode(
        call.Flag("defaultToGlobal")
            ? call.Change.ModeOf(call.Scope)
            : OwnMode(call) ?? throw RegistryError.ModeNotConfigured.With(
                $"Subject '{call.Scope}' does not have subject-level mode configured"));

    private static JsonMap PutMode(RegistryCall call)
    {
        string? given = call.ReadBody().String("mode");
        string scope = RegistryChange.Valid(call.Scope, allowsScope: true);
        var mode = StoredName<SubjectMode>.From(given?.ToUpperInvariant());
        if (mode is { Known: null })
        {
            throw RegistryError.InvalidMode.With(
                "Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.");
        }

        if (mode?.Known == SubjectMode.Forward && scope != SubjectNames.Global)
        {
            throw RegistryError.InvalidMode.With("Forward mode only supported on global level");
        }

        if (mode?.Known == SubjectMode.Import && call.Change.ModeOf(scope) != mode && !call.Flag("force"))
        {
            List<SchemaVersion> versions = [.. call.State.VersionsIn(scope)];
            if (versions.Exists(one => !one.IsDeleted))
            {
                throw RegistryError.NotPermitted.With("Cannot import since found existing subjects");
            }

            Deletions.RequireUnreferenced(call.State, versions, isPermanent: true);
            call.Change.Remove(versions);
            call.Change.Add(SchemaRecord.OfSubject(RecordType.ClearSubject, scope, []));
        }

        call.Change.Add(SchemaRecord.OfSubject(RecordType.Mode, scope, mode is null ? null : Mode(mode)));
        return new JsonMap().Set("mode", given);
    }

    private static JsonMap DeleteMode(RegistryCall call)
    {
        StoredName<SubjectMode>? mode =
            OwnMode(call) ?? (call.Flag("recursive") ? null : throw RegistryErrors.NoSubject(call.Scope));
        foreach (string scope in call.State.Modes.Keys
            .Where(one => call.Flag("recursive") && SubjectNames.ScopeOf(one) == call.Scope).Union([call.Scope]))
        {
            call.Change.Add(SchemaRecord.OfSubject(RecordType.Mode, scope, null));
        }

        return Mode(mode);
    }

    private static object? DeleteContext(RegistryCall call)
    {
        string context = RegistryTarget.ContextName(call.Arguments[0]);
        string scope = SubjectNames.Qualify(context, "");
        if (call.State.VersionsIn(scope).Any())
        {
            throw RegistryError.ContextNotEmpty.With($"The specified context '{scope}' is not empty.");
        }

        call.Change.Add(SchemaRecord.Context(context, exists: false));
        return null;
    }
}
