using System.Security.Cryptography;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>The routes that bind the keys or values of a topic to a subject.</summary>
internal static class AssociationRoutes
{
    public static RegistryRoute[] All =>
    [
        new("GET", "associations/resources/*/*", call => Describe(call, one => one.Resource.Name == call.Arguments[1]
            && (call.Arguments[0] == "-" || one.Resource.Namespace == call.Arguments[0]))),
        new("GET", "associations/resources/*", call => Describe(call, one => one.Resource.Id == call.Arguments[0])),
        new("GET", "associations/subjects/*", call => Describe(call, one => one.Subject == call.Scope)),
        new("POST", "associations", Put),
        new("PUT", "associations", Put),
        new("DELETE", "associations/resources/*", Delete),
    ];

    private static IEnumerable<Association> Matching(RegistryCall call, Func<Association, bool> isWanted)
    {
        return call.Counted(call.State.Associations.Values).Where(one => isWanted(one)
            && Allows("resourceType", one.Resource.Type)
            && Allows("associationType", one.Type) && Allows("lifecycle", one.Lifecycle?.Text));

        bool Allows(string filter, string? value) =>
            !call.Target.Query.Contains(filter) || call.Target.Query[filter].Contains(value);
    }

    private static IEnumerable<JsonMap> Describe(RegistryCall call, Func<Association, bool> isWanted) =>
        call.Page(Matching(call, isWanted)).Select(one => new JsonMap(one.Stored).Set("tenant", null));

    private static string Required(JsonMap json, string field) => json.String(field) is { Length: > 0 } value
        ? value
        : throw RegistryError.InvalidAssociation.With($"The association has no '{field}'");

    private static JsonMap Put(RegistryCall call)
    {
        JsonMap body = call.ReadBody();
        Resource resource = new(
            Required(body, "resourceName"), Required(body, "resourceNamespace"), Required(body, "resourceId"),
            body.String("resourceType") ?? "topic");
        List<JsonMap> bindings = body.Maps("associations").ConvertAll(entry => Bind(call, resource, entry));
        if (call.Flag("dryRun"))
        {
            call.Change.Records.Clear();
        }

        return resource.ToJson().Set("associations", bindings);
    }

    private static JsonMap Bind(RegistryCall call, Resource resource, JsonMap entry)
    {
        string subject = RegistryChange.Valid(SubjectNames.Qualify(call.Target.Context, Required(entry, "subject")));
        string type = entry.String("associationType") ?? "value";
        StoredName<Lifecycle> lifecycle = new(entry.String("lifecycle") ?? Lifecycle.Weak.Upper());
        if (type is not ("key" or "value") || lifecycle.Known is null || entry.Bool("frozen") == true)
        {
            throw RegistryError.InvalidAssociation.With(
                "An association must be key or value, WEAK or STRONG, and not frozen");
        }

        call.Change.RequireWritable(subject);
        if (entry.Map("schema") is { } schema)
        {
            new SchemaCandidate(call.Change, subject, schema, entry.Bool("normalize") ?? false).Register();
        }

        call.Change.RequireVersions(subject, withDeleted: false);
        IEnumerable<Association> all = call.Counted(call.State.Associations.Values);
        Association? old = all.FirstOrDefault(one => one.Resource.Id == resource.Id && one.Type == type);
        if (old is not null && old.Subject != subject)
        {
            throw RegistryError.ResourceAssociated.With(
                $"An association of type '{type}' already exists for resource '{resource.Name}'");
        }

        bool isStrong = lifecycle.Known == Lifecycle.Strong;
        if (all.Any(one => one != old && one.Subject == subject && (isStrong || one.IsStrong)))
        {
            throw RegistryErrors.Associated(subject);
        }

        JsonMap binding = new() { ["subject"] = subject, ["associationType"] = type, ["lifecycle"] = lifecycle.Text };
        JsonMap stored = new JsonMap(old?.Stored ?? resource.ToJson()).SetAll(binding).Set("tenant", "default")
            .Set("updateTs", call.Change.NowMs);
        stored.TryAdd("createTs", call.Change.NowMs);
        stored.TryAdd("guid", new Guid(SHA256.HashData(JsonText.ToBytes(stored)).AsSpan(0, 16)));
        call.Change.Add(SchemaRecord.Association(stored, exists: true));
        return binding;
    }

    private static object? Delete(RegistryCall call)
    {
        string id = call.Arguments[0];
        foreach (Association association in call.Flag("dryRun") ? [] : Matching(call, one => one.Resource.Id == id))
        {
            string subject = Required(association.Stored, "subject");
            call.Change.RequireWritable(subject);
            call.Change.Add(SchemaRecord.Association(association.Stored, exists: false));
            if (call.Flag("cascadeLifecycle") && association.IsStrong)
            {
                Deletions.DeleteSubject(call.Change, subject, isPermanent: false);
                Deletions.DeleteSubject(call.Change, subject, isPermanent: true);
            }
        }

        return null;
    }
}
