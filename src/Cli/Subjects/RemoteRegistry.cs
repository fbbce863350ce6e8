using System.Globalization;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Protocol;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Subjects;

/// <summary>One version of a subject, as a registry tells it.</summary>
/// <param name="Content">The fields that define the schema.</param>
internal sealed record RemoteVersion(string Subject, int Version, int Id, bool IsDeleted, JsonMap Content)
{
    /// <summary>Null if the registry has no guids.</summary>
    public string? Guid { get; init; }

    public (string Subject, int Version) Key => (Subject, Version);

    public string Context => SubjectNames.ContextOf(Subject);

    public string SubjectPath => RemoteRegistry.PathOf("subjects", Subject);

    public IEnumerable<(string Subject, int Version)> References => Content.Maps("references")
        .Select(one => (SubjectNames.Qualify(Context, one.String("subject") ?? ""), one.Int("version") ?? 0));
}

/// <summary>The compatibility level and the mode that apply to a subject or a context, wherever they are set. Each is
/// null if the registry does not tell it.</summary>
internal sealed record EffectiveRules(string? Level, string? Mode);

/// <summary>All that a copy takes from a registry. The default context has the empty name.</summary>
/// <param name="Configs">The configs by subject or context, each after those from which it inherits.</param>
/// <param name="Rules">The rules by subject or context.</param>
internal sealed record RegistryContents(
    List<RemoteVersion> Versions, OrderedDictionary<string, JsonMap> Configs,
    OrderedDictionary<string, EffectiveRules> Rules);

/// <summary>
/// Reads and writes a schema registry as plain JSON, so that a copy keeps the fields that the client's types lack. It
/// uses only the oldest routes, which the registries of other vendors have too.
/// </summary>
/// <remarks>
/// Make one call at a time, so that all requests pause when the registry asks the client to wait. The calls throw
/// <see cref="SchemaRegistryException"/>.
/// </remarks>
internal sealed class RemoteRegistry(SchemaRegistryClient client, CancellationToken cancellation)
{
    public const string LevelKey = "compatibilityLevel";

    private const string Inherited = "?defaultToGlobal=true";

    private static readonly string[] ContentFields = ["schemaType", "schema", "references", "metadata", "ruleSet"];

    /// <summary>Limits the rate of requests; null for no limit.</summary>
    public RequestPace? Pace { get; init; }

    /// <summary>Receives each part that the registry refuses to tell, and the cause. Null makes that an error.
    /// </summary>
    public Action<string, string>? Skip { get; init; }

    public static string PathOf(string route, string scope) => $"{route}/{Uri.EscapeDataString(scope)}".TrimEnd('/');

    public async Task<T> SendAsync<T>(HttpMethod method, string path, JsonMap? body = null)
        where T : class
    {
        await (Pace?.WaitAsync(cancellation) ?? Task.CompletedTask);
        int throttled = client.Connection.ThrottledCount;
        try
        {
            return await client.Connection.SendAsync<T>(method, path, body, cancellation);
        }
        finally
        {
            if (client.Connection.ThrottledCount != throttled)
            {
                Pace?.SlowDown();
            }
        }
    }

    /// <summary>Returns null if the registry has no such thing.</summary>
    public async Task<T?> FindAsync<T>(string path, JsonMap? body = null)
        where T : class
    {
        try
        {
            return await SendAsync<T>(body is null ? HttpMethod.Get : HttpMethod.Post, path, body);
        }
        catch (SchemaRegistryException error) when (error.ErrorCode / 100 == 404)
        {
            return null;
        }
    }

    /// <summary>Reads all versions, also the deleted ones, whose ids old records have.</summary>
    public async Task<List<RemoteVersion>> ReadVersionsAsync()
    {
        List<RemoteVersion> versions = [];
        await EachAsync(
            "the versions", await ListAsync("subjects?deleted=true", isRequired: true),
            async subject => versions.AddRange(await VersionsAsync(subject)));
        return [.. versions.OrderBy(one => one.Subject, StringComparer.Ordinal).ThenBy(one => one.Version)];
    }

    public async Task<RegistryContents> ReadAsync()
    {
        RegistryContents all = new(await ReadVersionsAsync(), [], []);
        string[] subjects = [.. all.Versions.Select(one => one.Subject).Distinct()];
        string[] scopes = [.. subjects.Select(SubjectNames.ScopeOf).Prepend("").Union(subjects)];
        await EachAsync("the config", scopes.Prepend(SubjectNames.Global), async scope =>
        {
            if (await ConfigAsync(scope) is { } config)
            {
                all.Configs[scope] = config;
            }
        });
        await EachAsync("the level and the mode", scopes, async scope =>
        {
            // If the registry does not tell the level that applies, take the nearest config: that of the subject, of
            // its context, or of the default context.
            JsonMap? nearest = all.Configs.GetValueOrDefault(scope)
                ?? all.Configs.GetValueOrDefault(SubjectNames.ScopeOf(scope)) ?? all.Configs.GetValueOrDefault("");
            EffectiveRules told = await RulesAsync(scope);
            all.Rules[scope] = told with { Level = told.Level ?? nearest?.String(LevelKey) };
        });
        return all;
    }

    /// <summary>
    /// Returns a subject's own config, or the config that applies to a context. For a context it asks for the inherited
    /// config too. Otherwise a context without a config of its own would show the server's default, even where the
    /// global config for all contexts overrides that.
    /// </summary>
    public Task<JsonMap?> ConfigAsync(string scope) => scope == SubjectNames.Global
        ? FindOptionalAsync(PathOf("config", scope))
        : FindAsync<JsonMap>(PathOf("config", scope) + (scope == SubjectNames.ScopeOf(scope) ? Inherited : ""));

    public async Task<EffectiveRules> RulesAsync(string scope) => new(
        (await FindOptionalAsync(PathOf("config", scope) + Inherited))?.String(LevelKey),
        (await FindOptionalAsync(PathOf("mode", scope) + Inherited))?.String("mode"));

    // Returns null for any permanent error response, because each vendor's registry has its own error for a route that
    // it lacks or forbids.
    private async Task<JsonMap?> FindOptionalAsync(string path)
    {
        try
        {
            return await SendAsync<JsonMap>(HttpMethod.Get, path);
        }
        catch (SchemaRegistryException error) when (
            error.ErrorCode != 0 && !(error.Status is { } status && ErrorJudge.CanPass(status, HttpService.Plain)))
        {
            return null;
        }
    }

    private async Task EachAsync(string part, IEnumerable<string> scopes, Func<string, Task> read)
    {
        foreach (string scope in scopes)
        {
            try
            {
                await read(scope);
            }
            catch (SchemaRegistryException error) when (Skip is not null && error.ErrorCode != 0 && !error.IsThrottled)
            {
                Skip(scope, $"the source does not tell {part}: {error.Message}");
            }
        }
    }

    // Reads pages until one adds nothing new. That also ends the loop for a registry without paging, which ignores the
    // offset and sends the same list again.
    private async Task<HashSet<string>> ListAsync(string path, bool isRequired, HashSet<string>? wanted = null)
    {
        HashSet<string> all = [];
        for (int offset = -1; all.Count > offset && wanted?.IsSubsetOf(all) != true;)
        {
            offset = all.Count;
            List<object?>? page = isRequired && offset == 0
                ? await SendAsync<List<object?>>(HttpMethod.Get, path)
                : await FindAsync<List<object?>>($"{path}&offset={offset}");
            all.UnionWith((page ?? []).Select(JsonText.ScalarText).OfType<string>());
        }

        return all;
    }

    private async Task<List<RemoteVersion>> VersionsAsync(string subject)
    {
        // List all versions before the live ones. In the other order, a version that is added in between would look
        // deleted.
        string path = $"{PathOf("subjects", subject)}/versions";
        HashSet<string> all = await ListAsync($"{path}?deleted=true", isRequired: true);
        HashSet<string> live = await ListAsync($"{path}?deleted=false", isRequired: false, wanted: all);
        List<RemoteVersion> versions = [];
        foreach (int number in all.Select(text => int.Parse(text, CultureInfo.InvariantCulture)))
        {
            JsonMap found = await SendAsync<JsonMap>(HttpMethod.Get, $"{path}/{number}?deleted=true");
            versions.Add(found.Int("id") is { } id && found.String("schema") is { Length: > 0 }
                ? new(subject, number, id, !live.Contains($"{number}"), ContentOf(found))
                { Guid = found.String("guid") }
                : throw new FormatException($"the registry tells no id or no schema for {subject} version {number}"));
        }

        return versions;

        static JsonMap ContentOf(JsonMap found) =>
            ContentFields.Aggregate(new JsonMap(), (content, key) => content.Set(key, found.Get(key)));
    }
}
