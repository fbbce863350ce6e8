using KRaftSharp.Quorum.Acls;
using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Live;
using KRaftSharp.Server.Admin.RegistryHttp;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Admin.Usage;
using static KRaftSharp.Tests.Unit.Reference.PageWriter;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Writes the page of all HTTP routes from the tables that the servers route by.</summary>
internal static class HttpPage
{
    private static readonly (string Title, string Pattern)[] Subjects =
    [
        ("Probes and metrics", "^/(?!v[13]/)"),
        ("Cluster and nodes", "^/v1/(health|overview|node|invariants|connections|activity|events|metadata|history)"),
        ("Topics and records", "^/v1/(topics|lists/topics)"),
        ("Groups and transactions", "^/v1/(groups|lists/groups|transactions)"),
        ("Brokers, quorum and placement", "^/v1/(brokers|quorum|log-dirs|balance|elections|reassignments)"),
        ("Mirrors and backups", "^/v1/(mirrors|backups)"),
        ("Security and quotas", "^/v1/(session|users|acls|tokens|quotas)"),
        ("Faults in a dev cluster", "^/v1/faults"),
        ("Other routes", "^/v1/"),
        ("Confluent REST API v3", ""),
    ];

    public static async Task<PageWriter> WriteAsync(AdminServices services)
    {
        PageWriter page = new("HTTP API", """
            Every route of a node. [The admin endpoint](admin-endpoint.md) explains errors, dry runs and lists.
            A node serves the console at `/`, and the types of all bodies as OpenAPI 3.1 at `/openapi/v1.json`.

            A token needs the role of a route, and a user needs its ACLs. A route that names no ACL checks each item,
            as the matching Kafka request does; see [Security](../operate/security.md#permissions).
            """);
        await using EventHub hub = new(services);
        using NodeHistory history = new(services);
        IEnumerable<AdminRoute> routes = AdminRoutes.Of(services, hub, [], history)
            .Where(route => !AdminRoutes.IsUnlisted(route) && route.Path != "/openapi/v1.json")
            .OrderBy(route => route.Path, StringComparer.Ordinal);
        foreach (IGrouping<string, AdminRoute> subject in BySubject(routes, route => route.Path, Subjects))
        {
            page.Section(subject.Key);
            subject.ToList().ForEach(route => Write(page, route));
        }

        page.Section("Schema registry", $"""
            The [schema registry](../develop/schema-registry.md) has the API of Confluent's. It serves these routes on
            its own listeners, and on the admin endpoint below {Code(RegistryExchange.AdminPattern.Split('{')[0])}.
            `*` stands for a subject, a version or an id.
            """);
        page.Table(
            ["path", "methods"],
            Members.StaticFields<RegistryRoute[]>(typeof(RouteTable)).Single()
                .GroupBy(route => $"/{route.Pattern}", route => route.Method)
                .OrderBy(path => path.Key, StringComparer.Ordinal)
                .Select(path => new[] { Code(path.Key), string.Join(", ", path) }));
        return page;
    }

    private static void Write(PageWriter page, AdminRoute route)
    {
        string[] acls =
        [
            .. Members.FieldOf<(AclOperation Operation, AclResourceType Type)[]>(route.Right)
                .Select(need => $"{need.Operation} on {need.Type}"),
        ];
        string[] fields = [.. route.Body?.Properties.Select(property => property.Name) ?? []];
        string[] facts =
        [
            route.Role == AdminRole.None
                ? "Needs no credentials."
                : $"Role: {route.Role.ToString().ToLowerInvariant()}.",
            acls.Length > 0 ? $"ACL: {string.Join(" and ", acls)}." : "",
            fields.Length > 0 ? $"{(route.IsBodyOptional ? "Optional body" : "Body")}: {Codes(fields)}." : "",
            route.Success == 200 ? "" : $"Success is {route.Success}.",
            route.OtherStatus is var (status, meaning) ? $"Status {status}: {Prose(meaning)}" : "",
            route.Media == "application/json" ? "" : $"The response is {Code(route.Media.Split(';')[0])}.",
        ];
        page.Add(
            $"### {route.Method} {route.Path}", Prose(route.Summary),
            string.Join(' ', facts.Where(fact => fact.Length > 0)));
        page.List(route.Query.Select(query => $"{Code(query.Name)} ({query.Type}): {Prose(query.Meaning)}"));
    }
}
