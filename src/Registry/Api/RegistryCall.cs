using System.Globalization;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>The decoded path and query of a request, after removing a leading <c>/contexts/C</c>.</summary>
internal sealed record RegistryTarget(string Context, string[] Path, ILookup<string, string> Query)
{
    public static RegistryTarget Parse(string target)
    {
        string[] parts = target.Split('?', 2);
        string[] path =
            Array.ConvertAll(parts[0].Split('/', StringSplitOptions.RemoveEmptyEntries), Uri.UnescapeDataString);
        ILookup<string, string> query = (parts.Length > 1 ? parts[1].Replace('+', ' ').Split('&') : [])
            .Select(pair => pair.Split('=', 2))
            .ToLookup(pair => pair[0], pair => pair.Length > 1 ? Uri.UnescapeDataString(pair[1]) : "");
        return path is ["contexts", var context, _, ..]
            ? new RegistryTarget(ContextName(context), path[2..], query) { NamesContext = true }
            : new RegistryTarget(SubjectNames.DefaultContext, path, query);
    }

    public bool NamesContext { get; init; }

    public static string ContextName(string text) => text.Trim(':') switch
    {
        var name when name.Contains(':') => throw RegistryError.BadRequest.With("Context name cannot contain a colon"),
        ['.', ..] name => name,
        var name => "." + name,
    };
}

/// <summary>One attempt to serve a request from one state.</summary>
/// <param name="Arguments">The path segments at the wildcards of the route.</param>
internal sealed record RegistryCall(
    RegistryRequest Request, RegistryTarget Target, string[] Arguments, RegistryChange Change)
{
    public RegistryState State => Change.State;

    /// <summary>Becomes the <see cref="RegistryResponse.Warning"/>.</summary>
    public string? Warning { get; set; }

    /// <summary>Becomes the <see cref="RegistryResponse.Proposal"/>.</summary>
    public SchemaProposal? Proposal { get; set; }

    /// <summary>The subject in the path, or the whole context if the path has none.</summary>
    public string Scope => SubjectNames.Qualify(Target.Context, Arguments.FirstOrDefault() ?? "");

    /// <summary>The subject in the path, or the one for which it is an alias.</summary>
    public string Subject => Unalias(Scope);

    public string QuerySubject => Unalias(SubjectNames.Qualify(Target.Context, Query("subject") ?? ""));

    public bool WithDeleted => Flag("deleted");

    public VersionKey VersionKey => new(Subject, Arguments[1] switch
    {
        var text when text.Trim().Equals("latest", StringComparison.OrdinalIgnoreCase) => VersionKey.Latest,
        var text when int.TryParse(text, CultureInfo.InvariantCulture, out int number)
            && number is > 0 or VersionKey.Latest => number,
        var text => throw RegistryError.InvalidVersion.With(
            $"The specified version '{text}' is not a valid version id. Allowed values are between "
            + "[1, 2^31-1] and the string \"latest\""),
    });

    public static int Number(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : throw RegistryErrors.NoRoute();

    public string? Query(string name) => Target.Query[name].FirstOrDefault();

    public bool Flag(string name) => "true".Equals(Query(name), StringComparison.OrdinalIgnoreCase);

    public JsonMap ReadBody() => (Request.Body.IsEmpty ? null : Change.Limit.ParseJson(Request.Body.Span)) switch
    {
        JsonMap body => body,
        null => throw RegistryError.EmptyBody.With("The request body must not be empty"),
        _ => throw RegistryError.BadRequest.With("The request body must be a JSON object"),
    };

    /// <summary>Returns the names that match the query's prefix.</summary>
    public IEnumerable<string> WithPrefix(IEnumerable<string> names, string defaultPrefix)
    {
        string prefix = Query("subjectPrefix") ?? defaultPrefix;
        prefix = SubjectNames.Qualify(
            Target.Context, Target.NamesContext ? prefix.Replace(SubjectNames.AnyContext, "") : prefix);
        return Counted(names).Where(subject => SubjectNames.HasPrefix(subject, prefix));
    }

    /// <summary>Returns the items, and charges the request's work limit one step for each item that is taken.</summary>
    public IEnumerable<T> Counted<T>(IEnumerable<T> items)
    {
        foreach (T item in items)
        {
            Change.Limit.Step();
            yield return item;
        }
    }

    public IEnumerable<T> Page<T>(IEnumerable<T> items, int max = int.MaxValue) => Counted(items)
        .Skip(Query("offset") is { Length: > 0 } offset ? Number(offset) : 0)
        .Take(Query("limit") is { Length: > 0 } text && Number(text) is > 0 and int limit ? Math.Min(limit, max) : max);

    public string Unalias(string subject) => State.Unalias(subject);

    /// <summary>Parses the schema of a version, and returns the JSON value that <c>make</c> builds from it.</summary>
    public T FromParsed<T>(SchemaVersion version, Func<ParsedSchema, T> make) =>
        Change.Built(RegistryErrors.IfInvalid(() => Change.WithParsed(version.Subject, version.Content, make)));

    public string TextOf(SchemaVersion version) => Query("format")?.ToLowerInvariant() is { Length: > 0 } name
        ? FromParsed(version, schema => schema.Format(EnumNames.FromLower<SchemaFormat>(name))) ?? version.Content.Text
        : version.Content.Text;

    /// <summary>Builds the JSON for a version, as the query's format options ask.</summary>
    public JsonMap Describe(SchemaVersion version, bool withStatus = true)
    {
        JsonMap json = version.Content
            .AddTo(new JsonMap().Set("subject", version.Subject).Set("version", version.Version).Set("id", version.Id)
                .Set("guid", version.Guid))
            .Set("schema", TextOf(version));
        Change.Built(json.Get("references"));
        Change.Limit.Scan(version.Content.ContractBytes);
        foreach (JsonMap reference in Query("referenceFormat") == "qualified" ? json.Maps("references") : [])
        {
            reference["subject"] = SubjectNames.Qualify(version.Context, reference.String("subject")!);
        }

        if (Target.Query.Contains("findTags"))
        {
            HashSet<string> tags = [.. Target.Query["findTags"]];
            json.SetList("schemaTags", FromParsed(version, schema => SchemaTags.Find(schema, tags).ToList()));
        }

        return withStatus ? json.Set("ts", version.TimestampMs).Set("deleted", version.IsDeleted) : json;
    }
}
