using System.Collections.Concurrent;
using System.Globalization;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Subjects;

/// <summary>One version of a subject, as a registry tells it.</summary>
/// <param name="Content">The fields that define the schema.</param>
internal sealed record RemoteVersion(string Subject, int Version, int Id, bool IsDeleted, JsonMap Content)
{
    public (string Subject, int Version) Key => (Subject, Version);

    public string Context => SubjectNames.ContextOf(Subject);

    public string SubjectPath => RemoteRegistry.PathOf("subjects", Subject);

    public IEnumerable<(string Subject, int Version)> References => Content.Maps("references")
        .Select(one => (SubjectNames.Qualify(Context, one.String("subject") ?? ""), one.Int("version") ?? 0));
}

/// <param name="Configs">The configs by subject or context. The global one has the empty name.</param>
internal sealed record RegistryContents(List<RemoteVersion> Versions, SortedDictionary<string, JsonMap> Configs);

/// <summary>A registry as JSON, so that a copy keeps the fields that the client's types lack. It uses only the oldest
/// routes, which other makers have too.</summary>
/// <remarks>The calls throw <see cref="SchemaRegistryException"/>.</remarks>
internal sealed class RemoteRegistry(SchemaRegistryClient client, CancellationToken cancellation)
{
    // Hosted registries limit the requests per second.
    private const int Width = 4;

    private static readonly string[] ContentFields = ["schemaType", "schema", "references", "metadata", "ruleSet"];

    public static string PathOf(string route, string scope) => $"{route}/{Uri.EscapeDataString(scope)}".TrimEnd('/');

    public Task<T> SendAsync<T>(HttpMethod method, string path, JsonMap? body = null)
        where T : class => client.Connection.SendAsync<T>(method, path, body, cancellation);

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
    /// <param name="skip">Receives each part that the registry refuses, and the cause. Null makes that an error.
    /// </param>
    public async Task<RegistryContents> ReadAsync(Action<string, string>? skip)
    {
        HashSet<string> subjects = await ListAsync("subjects?deleted=true", isRequired: true);
        ConcurrentBag<RemoteVersion> versions = [];
        ConcurrentDictionary<string, JsonMap> configs = [];
        await EachAsync("the versions", subjects, async one => (await VersionsAsync(one)).ForEach(versions.Add));
        await EachAsync("the config", subjects.Union(subjects.Select(SubjectNames.ScopeOf)).Union([""]), async one =>
        {
            if (await FindAsync<JsonMap>(PathOf("config", one)) is { } config)
            {
                configs[one] = config;
            }
        });
        return new(
            [.. versions.OrderBy(one => one.Subject, StringComparer.Ordinal).ThenBy(one => one.Version)],
            new(configs, StringComparer.Ordinal));

        Task EachAsync(string part, IEnumerable<string> scopes, Func<string, Task> read) => Parallel.ForEachAsync(
            scopes, new ParallelOptions { MaxDegreeOfParallelism = Width }, async (scope, _) =>
            {
                try
                {
                    await read(scope);
                }
                catch (SchemaRegistryException error) when (skip is not null && error.ErrorCode != 0)
                {
                    lock (subjects)
                    {
                        skip(scope, $"the source does not tell {part}: {error.Message}");
                    }
                }
            });
    }

    // A registry without pages sends the same list again.
    private async Task<HashSet<string>> ListAsync(string path, bool isRequired)
    {
        HashSet<string> all = [];
        for (int offset = -1; all.Count > offset;)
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
        // In this order, a version that is added meanwhile does not look deleted.
        string path = $"{PathOf("subjects", subject)}/versions";
        HashSet<string> all = await ListAsync($"{path}?deleted=true", isRequired: true);
        HashSet<string> live = await ListAsync($"{path}?deleted=false", isRequired: false);
        List<RemoteVersion> versions = [];
        foreach (int number in all.Select(text => int.Parse(text, CultureInfo.InvariantCulture)))
        {
            JsonMap found = await SendAsync<JsonMap>(HttpMethod.Get, $"{path}/{number}?deleted=true");
            versions.Add(found.Int("id") is { } id && found.String("schema") is { Length: > 0 }
                ? new(subject, number, id, !live.Contains($"{number}"), ContentOf(found))
                : throw new FormatException($"the registry tells no id or no schema for {subject} version {number}"));
        }

        return versions;

        static JsonMap ContentOf(JsonMap found) =>
            ContentFields.Aggregate(new JsonMap(), (content, key) => content.Set(key, found.Get(key)));
    }
}
