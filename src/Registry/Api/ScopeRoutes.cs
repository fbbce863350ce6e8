using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>The routes for configs, modes and contexts.</summary>
internal static class ScopeRoutes
{
    private const string Level = SubjectConfigs.Level;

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

    private static JsonMap Mode(string? mode) => new JsonMap().Set("mode", mode);

    private static JsonMap? OwnConfig(RegistryCall call)
    {
        JsonMap? own = call.State.Configs.GetValueOrDefault(call.Scope);
        return own is not null || IsTop(call.Scope)
            ? new JsonMap { [Level] = call.Change.Options.DefaultLevel }.SetAll(own)
            : null;
    }

    private static string? OwnMode(RegistryCall call) =>
        call.State.Modes.GetValueOrDefault(call.Scope) ?? (IsTop(call.Scope) ? "READWRITE" : null);

    private static JsonMap GetConfig(RegistryCall call) => call.Flag("defaultToGlobal")
        ? call.Change.ConfigOf(call.Scope)
        : OwnConfig(call) ?? throw new RegistryException(
            40408, $"Subject '{call.Scope}' does not have subject-level compatibility configured");

    private static JsonMap PutConfig(RegistryCall call)
    {
        JsonMap body =
            call.Change.AdmitRules(call.Change.AdmitRules(call.ReadBody(), "defaultRuleSet"), "overrideRuleSet");
        body.Remove(Level);
        if (body.Remove("compatibility", out object? given))
        {
            body[Level] = given;
        }

        JsonMap config =
            SubjectConfigs.Stored(new JsonMap().SetAll(call.State.Configs.GetValueOrDefault(call.Scope)).SetAll(body));
        if (config.String(Level) is { } level && !RegistryOptions.Levels.Contains(level))
        {
            throw new RegistryException(
                42203,
                "Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, "
                + "forward_transitive, and full_transitive");
        }

        if (config.Get("compatibilityPolicy") is not (null or "STRICT" or "LENIENT"))
        {
            throw new RegistryException(42203, "Invalid compatibility policy. Valid values are strict and lenient");
        }

        call.Change.RequireWritable(RegistryChange.Valid(call.Scope, allowsScope: true));
        call.Change.Add(SchemaRecord.OfSubject("CONFIG", call.Scope, config));
        return config.Set("compatibility", config.Get(Level)).Set(Level, null);
    }

    private static JsonMap DeleteConfig(RegistryCall call)
    {
        JsonMap config = OwnConfig(call) ?? throw RegistryException.NoSubject(call.Scope);
        call.Change.RequireWritable(call.Scope);
        call.Change.Add(SchemaRecord.OfSubject("CONFIG", call.Scope, null));
        return config;
    }

    private static JsonMap GetMode(RegistryCall call) => Mode(
        call.Flag("defaultToGlobal")
            ? call.Change.ModeOf(call.Scope)
            : OwnMode(call) ?? throw new RegistryException(
                40409, $"Subject '{call.Scope}' does not have subject-level mode configured"));

    private static JsonMap PutMode(RegistryCall call)
    {
        string? given = call.ReadBody().String("mode");
        string scope = RegistryChange.Valid(call.Scope, allowsScope: true);
        string? mode = given?.ToUpperInvariant();
        if (mode is not (null or "READWRITE" or "READONLY" or "READONLY_OVERRIDE" or "IMPORT" or "FORWARD"))
        {
            throw new RegistryException(
                42204, "Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.");
        }

        if (mode == "FORWARD" && scope != SubjectNames.Global)
        {
            throw new RegistryException(42204, "Forward mode only supported on global level");
        }

        if (mode == "IMPORT" && call.Change.ModeOf(scope) != mode && !call.Flag("force"))
        {
            List<SchemaVersion> versions = [.. call.State.VersionsIn(scope)];
            if (versions.Exists(one => !one.IsDeleted))
            {
                throw new RegistryException(42205, "Cannot import since found existing subjects");
            }

            Deletions.RequireUnreferenced(call.State, versions, isPermanent: true);
            call.Change.Remove(versions);
            call.Change.Add(SchemaRecord.OfSubject("CLEAR_SUBJECT", scope, []));
        }

        call.Change.Add(SchemaRecord.OfSubject("MODE", scope, mode is null ? null : Mode(mode)));
        return new JsonMap().Set("mode", given);
    }

    private static JsonMap DeleteMode(RegistryCall call)
    {
        string? mode = OwnMode(call) ?? (call.Flag("recursive") ? null : throw RegistryException.NoSubject(call.Scope));
        foreach (string scope in call.State.Modes.Keys
            .Where(one => call.Flag("recursive") && SubjectNames.ScopeOf(one) == call.Scope).Union([call.Scope]))
        {
            call.Change.Add(SchemaRecord.OfSubject("MODE", scope, null));
        }

        return Mode(mode);
    }

    private static object? DeleteContext(RegistryCall call)
    {
        string context = RegistryTarget.ContextName(call.Arguments[0]);
        string scope = SubjectNames.Qualify(context, "");
        call.Change.Add(call.State.VersionsIn(scope).Any()
            ? throw new RegistryException(42211, $"The specified context '{scope}' is not empty.")
            : SchemaRecord.Context(context, exists: false));
        return null;
    }
}
