using System.Collections.Concurrent;
using System.Net;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>A client of KRaftSharp's or Confluent's schema registry. Thread-safe; share one instance.</summary>
/// <remarks>Methods throw <see cref="SchemaRegistryException"/>. Schemas read by id or guid are cached.</remarks>
public sealed class SchemaRegistryClient(SchemaRegistryOptions options) : IDisposable
{
    internal const int MaxCached = 1000;
    private const int UnknownSubject = 40401;

    private readonly RegistryConnection _connection = new(options);
    private readonly ConcurrentDictionary<string, JsonMap> _cache = new();

    /// <param name="urls">Comma-separated URLs.</param>
    public SchemaRegistryClient(string urls)
        : this(new SchemaRegistryOptions { Urls = urls })
    {
    }

    internal RegistryConnection Connection => _connection;

    /// <summary>Registers a schema, or returns the version that already has it.</summary>
    public Task<RegisteredSchema> RegisterAsync(
        string subject, SchemaDefinition schema, bool normalize = false, CancellationToken cancellation = default) =>
        PostAsync(subject, $"/versions?normalize={normalize}", schema, cancellation);

    /// <summary>Returns the version that has a schema. Fails with code 40401 or 40403 if there is none.</summary>
    public Task<RegisteredSchema> LookUpAsync(
        string subject, SchemaDefinition schema, bool normalize = false, CancellationToken cancellation = default) =>
        PostAsync(subject, $"?normalize={normalize}", schema, cancellation);

    /// <summary>Returns a version of a subject; by default the latest.</summary>
    public async Task<RegisteredSchema> GetVersionAsync(
        string subject, int? version = null, CancellationToken cancellation = default) => RegisteredSchema.From(
        await GetSchemaAsync(PathOf(subject, version), cancellation).ConfigureAwait(false));

    /// <summary>Returns a schema by its id. The subject selects the context.</summary>
    public async Task<RegisteredSchema> GetByIdAsync(
        int id, string? subject = null, CancellationToken cancellation = default)
    {
        string query = subject is null ? "" : $"?subject={Uri.EscapeDataString(subject)}";
        return await CachedAsync($"schemas/ids/{id}{query}", cancellation).ConfigureAwait(false) with { Id = id };
    }

    public Task<RegisteredSchema> GetByGuidAsync(Guid guid, CancellationToken cancellation = default) =>
        CachedAsync($"schemas/guids/{guid}", cancellation);

    /// <summary>Returns the latest version of every subject, in all contexts.</summary>
    public async Task<IReadOnlyList<RegisteredSchema>> ListAsync(
        bool withDeleted = false, CancellationToken cancellation = default)
    {
        List<RegisteredSchema> all = [];
        string path = $"schemas?subjectPrefix=:*:&latestOnly=true&deleted={withDeleted}&offset=";
        while (await GetAsync<List<object?>>($"{path}{all.Count}", cancellation).ConfigureAwait(false) is [_, ..] page)
        {
            all.AddRange(page.Cast<JsonMap>().Select(RegisteredSchema.From));
        }

        return all;
    }

    public async Task<IReadOnlyList<int>> ListVersionsAsync(string subject, CancellationToken cancellation = default) =>
        Numbers(await GetAsync<object>($"{PathOf(subject)}/versions", cancellation).ConfigureAwait(false));

    /// <summary>Returns the reasons why a schema could not be registered. Empty if it is compatible.</summary>
    public async Task<IReadOnlyList<string>> CheckCompatibilityAsync(
        string subject, SchemaDefinition schema, CancellationToken cancellation = default)
    {
        string path = $"compatibility/{PathOf(subject)}/versions?verbose=true";
        JsonMap result = await _connection.SendAsync<JsonMap>(HttpMethod.Post, path, schema.ToJson(), cancellation)
            .ConfigureAwait(false);
        return result.Get("is_compatible") is true ? []
            : [.. result.Strings("messages").DefaultIfEmpty("incompatible")];
    }

    /// <summary>Deletes a subject or one version, and returns the versions. Soft deletion must come first.</summary>
    public async Task<IReadOnlyList<int>> DeleteAsync(
        string subject, int? version = null, bool permanent = false, CancellationToken cancellation = default)
    {
        string path = $"{(version is null ? PathOf(subject) : PathOf(subject, version))}?permanent={permanent}";
        return Numbers(
            await _connection.SendAsync<object>(HttpMethod.Delete, path, null, cancellation).ConfigureAwait(false));
    }

    /// <summary>Returns the effective compatibility level of a subject, or the global one.</summary>
    public async Task<string> GetCompatibilityAsync(string? subject = null, CancellationToken cancellation = default) =>
        (await GetConfigAsync(subject, cancellation).ConfigureAwait(false)).Level;

    /// <summary>Sets the level (such as FULL) of a subject, or the global one. Null deletes its config.</summary>
    public Task SetCompatibilityAsync(string? subject, string? level, CancellationToken cancellation = default) =>
        _connection.SendAsync<JsonMap>(
            level is null ? HttpMethod.Delete : HttpMethod.Put, ConfigOf(subject),
            level is null ? null : new() { ["compatibility"] = level }, cancellation);

    /// <summary>Returns the id of the Kafka cluster that stores the schemas; null if the registry names none.</summary>
    public async Task<string?> GetClusterIdAsync(CancellationToken cancellation = default) =>
        (await GetAsync<JsonMap>("v1/metadata/id", cancellation).ConfigureAwait(false))
            .Map("scope")?.Map("clusters")?.String("kafka-cluster");

    public void Dispose() => _connection.Dispose();

    /// <summary>Returns the effective compatibility level and policy of a subject, or the global ones.</summary>
    internal async Task<(string Level, string? Policy)> GetConfigAsync(string? subject, CancellationToken cancellation)
    {
        JsonMap config =
            await GetAsync<JsonMap>($"{ConfigOf(subject)}?defaultToGlobal=true", cancellation).ConfigureAwait(false);
        return (config.String("compatibilityLevel") ?? "", config.String("compatibilityPolicy"));
    }

    /// <summary>Sets the compatibility policy, and keeps the effective level. A config without a level would otherwise
    /// give the subject the server's default in place of the global level.</summary>
    internal async Task SetPolicyAsync(string? subject, string policy, CancellationToken cancellation)
    {
        string level = await GetCompatibilityAsync(subject, cancellation).ConfigureAwait(false);
        JsonMap body = new() { ["compatibility"] = level, ["compatibilityPolicy"] = policy };
        await _connection.SendAsync<JsonMap>(HttpMethod.Put, ConfigOf(subject), body, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Fetches all references of a schema and parses it.</summary>
    internal async Task<ParsedSchema> ParseAsync(
        SchemaDefinition schema, string subject, CancellationToken cancellation)
    {
        List<SchemaImport> imports = [];
        HashSet<string> names = [];
        await CollectAsync(schema, subject).ConfigureAwait(false);
        ParsedSchema parsed = SchemaLanguages.Parse(schema.TypeName, schema.Text, imports, isStrict: false);
        parsed.RefusalToWrite = RuleSets.RefusalToWrite(schema.RuleSet);
        return parsed;

        async Task CollectAsync(SchemaDefinition from, string referrer)
        {
            foreach (SchemaReference reference in from.References.Where(one => names.Add(one.Name)))
            {
                bool inheritsContext = referrer is [':', '.', ..] && reference.Subject is not [':', '.', ..];
                string target = inheritsContext ? $":{referrer.Split(':')[1]}:{reference.Subject}" : reference.Subject;
                RegisteredSchema found = RegisteredSchema.From(await GetSchemaAsync(
                    $"{PathOf(target, reference.Version)}?deleted=true", cancellation).ConfigureAwait(false));
                await CollectAsync(found.Schema, found.Subject).ConfigureAwait(false);
                imports.Add(new SchemaImport(reference.Name, found.Schema.Text));
            }
        }
    }

    /// <summary>Registers or looks up a writer's schema, as the options of a serializer say.</summary>
    /// <remarks>The schema can match a version from before a rule was added. The result then has the rules of the
    /// latest version, so that a field which that version encrypts is not written in clear text.</remarks>
    internal async Task<RegisteredSchema> ResolveAsync(
        string subject, SchemaDefinition schema, SchemaSerializerOptions serializer, CancellationToken cancellation)
    {
        RegisteredSchema found = serializer.AutoRegister
            ? await RegisterAsync(subject, schema, serializer.Normalize, cancellation).ConfigureAwait(false)
            : await LookUpAsync(subject, schema, serializer.Normalize, cancellation).ConfigureAwait(false);
        JsonMap? rules =
            serializer.IgnoreRules ? null : await LatestRulesAsync(subject, cancellation).ConfigureAwait(false);
        return RuleSets.RefusalToWrite(rules) is null
            ? found
            : found with { Schema = found.Schema with { RuleSet = rules } };
    }

    private static string PathOf(string subject) => $"subjects/{Uri.EscapeDataString(subject)}";

    private static string PathOf(string subject, int? version) =>
        $"{PathOf(subject)}/versions/{JsonText.ScalarText(version) ?? "latest"}";

    private static string ConfigOf(string? subject) =>
        subject is null ? "config" : $"config/{Uri.EscapeDataString(subject)}";

    /// <summary>Lists the topics that validate their records with a subject. Only our registry has this
    /// route.</summary>
    internal async Task<IReadOnlyList<string>> ListEnforcingTopicsAsync(
        string subject, CancellationToken cancellation) =>
        [.. (await GetAsync<List<object?>>($"{PathOf(subject)}/topics", cancellation).ConfigureAwait(false))
            .OfType<string>()];

    /// <summary>Asks for the subject of a topic's keys or values. Only our registry has this route.</summary>
    internal async Task<string?> FindSubjectAsync(
        string topic, bool isKey, string query, CancellationToken cancellation) => (await GetAsync<JsonMap>(
            $"topics/{Uri.EscapeDataString(topic)}/subjects/{(isKey ? "key" : "value")}?{query}", cancellation)
        .ConfigureAwait(false)).String("subject");

    private static List<int> Numbers(object json) =>
        (json as List<object?> ?? [json]).ConvertAll(number => (int)((JsonNumber)number!).Value);

    private async Task<JsonMap?> LatestRulesAsync(string subject, CancellationToken cancellation)
    {
        try
        {
            return (await GetVersionAsync(subject, null, cancellation).ConfigureAwait(false)).Schema.RuleSet;
        }
        catch (SchemaRegistryException error)
            when (error.InnerException is HttpRequestException { StatusCode: HttpStatusCode.Forbidden })
        {
            // A producer may have only the permission to register.
            return null;
        }
        catch (SchemaRegistryException error) when (error.ErrorCode == UnknownSubject)
        {
            // The subject is new, and the node that answers has not yet read it from its leader.
            return null;
        }
    }

    private Task<T> GetAsync<T>(string path, CancellationToken cancellation)
        where T : class => _connection.SendAsync<T>(HttpMethod.Get, path, null, cancellation);

    private Task<JsonMap> GetSchemaAsync(string path, CancellationToken cancellation) =>
        _connection.SendAsync<JsonMap>(HttpMethod.Get, path, null, cancellation, "schema");

    // Older registries respond with the id alone, so the result is completed with the subject and the schema of the
    // request.
    private async Task<RegisteredSchema> PostAsync(
        string subject, string suffix, SchemaDefinition schema, CancellationToken cancellation) =>
        RegisteredSchema.From(schema.ToJson().Set("subject", subject).SetAll(await _connection.SendAsync<JsonMap>(
            HttpMethod.Post, PathOf(subject) + suffix, schema.ToJson(), cancellation, "id").ConfigureAwait(false)));

    private async Task<RegisteredSchema> CachedAsync(string path, CancellationToken cancellation)
    {
        if (!_cache.TryGetValue(path, out JsonMap? json))
        {
            if (_cache.Count >= MaxCached)
            {
                _cache.Clear();
            }

            _cache[path] = json = await GetSchemaAsync(path, cancellation).ConfigureAwait(false);
        }

        return RegisteredSchema.From(json);
    }
}
