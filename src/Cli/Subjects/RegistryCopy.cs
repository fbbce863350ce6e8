using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Does the work of <c>schemas copy</c>: registers the source's schema versions in the target registry under
/// the same ids, so that records which carry those ids stay readable. It never replaces a schema.</summary>
/// <remarks>A registry accepts a given id only while the subject has the mode IMPORT, so the copy sets that mode and
/// removes it afterwards. In names and messages, "here" means the target.</remarks>
/// <param name="here">The versions that the target has before the copy.</param>
internal sealed class RegistryCopy(RemoteRegistry target, List<RemoteVersion> here, bool isDryRun, CopyFindings found)
{
    private const int InvalidSchema = 42201;
    private const string Import = "IMPORT";
    private const string NoRules = "the registry here drops rule sets. Set schema.registry.rule.sets.enable=true";

    private readonly Dictionary<(string, int), RemoteVersion> _byKey = here.ToDictionary(one => one.Key);
    private readonly ILookup<(string, int), RemoteVersion> _byId = here.ToLookup(one => (one.Context, one.Id));

    /// <summary>
    /// The changes that the copy has made, or would make in a dry run. A change of a config has no version.
    /// </summary>
    public List<(string Subject, RemoteVersion? Version, string Change)> Changes { get; } = [];

    /// <exception cref="SchemaRegistryException">The target does not respond, or refuses the login.</exception>
    public async Task RunAsync(RegistryContents source)
    {
        HashSet<(string, int)> copied = [];
        List<RemoteVersion> ordered = ReferencesFirst(source.Versions);
        foreach (RemoteVersion version in ordered)
        {
            // Skip a version if one that it references was not copied. The target may have that subject and version
            // number, but with another schema, and the reference would then point to the wrong one.
            if (version.References.Where(one => !copied.Contains(one)).ToArray() is [var (subject, number), ..])
            {
                found.Skip(version.Subject, $"version {version.Version}: it needs {subject} version {number}");
            }
            else if (await TryAsync(version.Subject, $"version {version.Version}", () => CopyAsync(version)))
            {
                copied.Add(version.Key);
            }
        }

        foreach (RemoteVersion version in Enumerable.Reverse(ordered).Where(
            one => one.IsDeleted && copied.Contains(one.Key) && _byKey.GetValueOrDefault(one.Key)?.IsDeleted != true))
        {
            await TryAsync(version.Subject, $"the deletion of version {version.Version}", () => DeleteAsync(version));
        }

        // End the mode IMPORT. Check all subjects, not only those that this run has written, because an earlier run
        // that was killed can have left one in that mode.
        foreach (string subject in ordered.Select(one => one.Subject).Distinct())
        {
            string path = RemoteRegistry.PathOf("mode", subject);
            if (!isDryRun && (await target.FindAsync<JsonMap>(path))?.String("mode") == Import)
            {
                await target.SendAsync<object>(HttpMethod.Delete, path);
            }
        }

        foreach ((string scope, JsonMap config) in source.Configs)
        {
            await TryAsync(scope, "the config", () => ConfigureAsync(scope, config));
        }
    }

    private static List<RemoteVersion> ReferencesFirst(List<RemoteVersion> versions)
    {
        Dictionary<(string, int), RemoteVersion> waiting = versions.ToDictionary(one => one.Key);
        List<RemoteVersion> ordered = [];
        versions.ForEach(one => Add(one.Key));
        return ordered;

        void Add((string, int) key)
        {
            if (waiting.Remove(key, out RemoteVersion? version))
            {
                version.References.ToList().ForEach(Add);
                ordered.Add(version);
            }
        }
    }

    private static bool DropsRules(JsonMap sent, JsonMap stored, params string[] keys) => keys.Any(key =>
        stored.Get(key) is null && sent.Map(key)?.Values.Any(rules => rules is List<object?> and [_, ..]) == true);

    /// <param name="step">Returns the reason for which it has left the item out, or null.</param>
    private async Task<bool> TryAsync(string subject, string item, Func<Task<string?>> step)
    {
        string? reason;
        try
        {
            reason = await step();
        }
        catch (SchemaRegistryException error) when (error.ErrorCode is 409 or 413 or 422 or (>= 40400 and < 50000))
        {
            reason = error.Message;
        }

        if (reason is not null)
        {
            found.Skip(subject, $"{item}: {reason}");
        }

        return reason is null;
    }

    private async Task<string?> CopyAsync(RemoteVersion version)
    {
        RemoteVersion? known = _byKey.GetValueOrDefault(version.Key);
        if (known is not null && known.Id != version.Id)
        {
            return $"it has the id {version.Id} in the source, and {known.Id} here";
        }

        if ((known ?? _byId[(version.Context, version.Id)].FirstOrDefault()) is { } twin
            && !await IsSameAsync(version, twin))
        {
            return $"the id {version.Id} means another schema here, that of {twin.Subject} version {twin.Version}";
        }

        JsonMap? stored = known is not null && (version.IsDeleted || !known.IsDeleted) ? known.Content : null;
        if (stored is null)
        {
            string path = RemoteRegistry.PathOf("mode", version.Subject);
            string? mode = (await target.FindAsync<JsonMap>($"{path}?defaultToGlobal=true"))?.String("mode");
            if (mode is "READONLY" or "READONLY_OVERRIDE")
            {
                return $"the subject has the mode {mode} here";
            }

            if (mode != Import)
            {
                await WriteAsync(HttpMethod.Put, $"{path}?force=true", new() { ["mode"] = Import });
            }

            stored = await ImportAsync(version);
            Changes.Add((version.Subject, version, "add"));
        }

        if (DropsRules(version.Content, stored, "ruleSet"))
        {
            found.Skip(
                version.Subject, $"the rules of version {version.Version}: {NoRules}, and delete it permanently here");
        }

        return null;
    }

    private async Task<JsonMap> ImportAsync(RemoteVersion version)
    {
        string path = $"{version.SubjectPath}/versions";
        JsonMap body = new JsonMap(version.Content).Set("id", version.Id).Set("version", version.Version);
        try
        {
            return await WriteAsync(HttpMethod.Post, path, body);
        }
        catch (SchemaRegistryException error) when (error.ErrorCode == InvalidSchema)
        {
            // The target finds the schema invalid. Existing records still carry its id, and their consumers need only
            // the text, which they parse themselves. So force=true stores it without the check.
            JsonMap stored = await WriteAsync(HttpMethod.Post, $"{path}?force=true", body);
            found.Note(
                version.Subject, $"version {version.Version} is stored unchecked, so the registry here cannot compare "
                + $"a new version with it: {error.Message}");
            return stored;
        }
    }

    // A registry can reformat a schema when it stores it. So if the two texts differ, ask the target to look up the
    // source's schema, and compare the text that it finds.
    private async Task<bool> IsSameAsync(RemoteVersion version, RemoteVersion twin) =>
        (version.Content.String("schema") == twin.Content.String("schema")
            && version.References.SequenceEqual(twin.References))
        || (await target.FindAsync<JsonMap>($"{twin.SubjectPath}?deleted=true", version.Content))?.String("schema")
            == twin.Content.String("schema");

    private async Task<string?> DeleteAsync(RemoteVersion version)
    {
        await (isDryRun
            ? Task.CompletedTask
            : target.SendAsync<object>(HttpMethod.Delete, $"{version.SubjectPath}/versions/{version.Version}"));
        Changes.Add((version.Subject, version, "mark as deleted"));
        return null;
    }

    private async Task<string?> ConfigureAsync(string scope, JsonMap config)
    {
        JsonMap known = await target.ConfigAsync(scope) ?? [];
        if (config.All(one => JsonText.Print(one.Value) == JsonText.Print(known.Get(one.Key))))
        {
            return null;
        }

        JsonMap stored = await WriteAsync(
            HttpMethod.Put, RemoteRegistry.PathOf("config", scope),
            new JsonMap(config).Set("compatibility", config.Get(RemoteRegistry.LevelKey))
                .Set(RemoteRegistry.LevelKey, null));
        Changes.Add((scope, null, "set the config"));
        return DropsRules(config, stored, "defaultRuleSet", "overrideRuleSet") ? NoRules : null;
    }

    private async Task<JsonMap> WriteAsync(HttpMethod method, string path, JsonMap body) =>
        isDryRun ? body : await target.SendAsync<JsonMap>(method, path, body);
}
