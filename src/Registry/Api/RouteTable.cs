using System.Reflection;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <param name="Pattern">The path, with * for an argument.</param>
/// <param name="Handle">Returns a JSON value, a string to send as it is, or null for status 204.</param>
internal sealed record RegistryRoute(string Method, string Pattern, Func<RegistryCall, object?> Handle)
{
    private readonly string[] _segments = Pattern.Split('/', StringSplitOptions.RemoveEmptyEntries);

    public bool IsWrite { get; init; } = Method != "GET";

    /// <summary>True if a successful response may come from the state that this node has loaded recently, without first
    /// reading the registry's topic for newer records.</summary>
    public bool IsStable { get; init; }

    public bool Matches(string[] path) =>
        path.Length == _segments.Length
            && _segments.Zip(path).All(pair => pair.First == "*" || pair.First == pair.Second);

    public string[] ArgumentsOf(string[] path) => [.. path.Where((_, index) => _segments[index] == "*")];
}

/// <summary>The routes of Confluent Schema Registry's HTTP API.</summary>
internal static class RouteTable
{
    public static readonly RegistryRoute[] Routes =
    [
        .. SchemaRoutes.All, .. SubjectRoutes.All, .. ScopeRoutes.All, .. AssociationRoutes.All,
        new("GET", "", _ => new JsonMap()) { IsStable = true },
        new("POST", "", _ => new JsonMap()) { IsWrite = false },
        new("GET", "v1/metadata/id", call => new JsonMap().Set("scope", new JsonMap
        {
            ["path"] = Array.Empty<string>(),
            ["clusters"] = new JsonMap().Set("kafka-cluster", call.Change.Options.ClusterId)
                .Set("schema-registry-cluster", "schema-registry"),
        })),
        new("GET", "v1/metadata/version", _ => Version()),
        new("GET", "v1/metadata/deployment", _ => new JsonMap { ["attributes"] = Array.Empty<string>() }),
    ];

    public static RegistryRoute Find(string method, string[] path)
    {
        string wanted = method == "HEAD" ? "GET" : method;
        return Array.Find(Routes, route => route.Method == wanted && route.Matches(path))
            ?? Array.FindAll(Routes, route => route.Matches(path)) switch
            {
                [] => throw RegistryErrors.NoRoute(),
                var others when method == "OPTIONS" =>
                    new RegistryRoute("GET", others[0].Pattern, _ => others.Select(route => route.Method)),
                _ => throw RegistryError.MethodNotAllowed.With("HTTP 405 Method Not Allowed"),
            };
    }

    private static JsonMap Version()
    {
        string[] parts = typeof(RouteTable).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion.Split('+');
        return new JsonMap { ["version"] = parts[0], ["commitId"] = parts.ElementAtOrDefault(1) ?? "unknown" };
    }
}
