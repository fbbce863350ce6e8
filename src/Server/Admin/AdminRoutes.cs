using KRaftSharp.Server.Admin.Activity;
using KRaftSharp.Server.Admin.Console;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Live;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Server.Admin.RegistryHttp;
using KRaftSharp.Server.Admin.Routes.Clients;
using KRaftSharp.Server.Admin.Routes.Cluster;
using KRaftSharp.Server.Admin.Routes.Dev;
using KRaftSharp.Server.Admin.Routes.Mirrors;
using KRaftSharp.Server.Admin.Routes.Placement;
using KRaftSharp.Server.Admin.Routes.Records;
using KRaftSharp.Server.Admin.Routes.Users;
using KRaftSharp.Server.Admin.Search;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Admin.Usage;
using KRaftSharp.Server.Admin.V3;

namespace KRaftSharp.Server.Admin;

/// <summary>The table of all routes, including the OpenAPI document generated from it.</summary>
internal static class AdminRoutes
{
    public static IReadOnlyList<AdminRoute> Of(
        AdminServices services, EventHub hub, IReadOnlyList<IMetricsSource> metrics, NodeHistory history)
    {
        List<AdminRoute> routes =
        [
            .. new ClusterRoutes(services).Routes,
            .. new ConfigRoutes(services).Routes,
            .. new TopicAdminRoutes(services).Routes,
            .. new PartitionRoutes(services).Routes,
            .. new GroupRoutes(services).Routes,
            .. new RecordRoutes(services).Routes,
            .. new HealthRoutes(services, hub).Routes,
            .. new MetricsRoutes(metrics).Routes,
            .. new QuorumRoutes(services).Routes,
            .. new PlacementRoutes(services).Routes,
            .. new TransactionRoutes(services).Routes,
            .. new GroupAdminRoutes(services).Routes,
            .. new GroupWaitRoutes(services).Routes,
            .. new BrowseRoutes(services).Routes,
            .. new SearchRoutes(services).Routes,
            .. new ListRoutes(services, history.Usage).Routes,
            .. new GroupAgeRoutes(services).Routes,
            .. new SeriesRoutes(services, history).Routes,
            .. new TopicSpaceRoutes(services).Routes,
            .. new TieringRoutes(services).Routes,
            .. new NodeRoutes(services).Routes,
            .. new FormRoutes(services).Routes,
            .. new ConnectionRoutes(services).Routes,
            .. new FenceRoutes(services).Routes,
            .. new DrainRoutes(services).Routes,
            .. new BalanceRoutes(services).Routes,
            .. new DeadLetterRoutes(services).Routes,
            .. new MirrorRoutes(services).Routes,
            .. new BackupRoutes(services).Routes,
            .. new ThrottleRoutes(services).Routes,
            .. new ReplicaRoutes(services).Routes,
            .. new AclRoutes(services).Routes,
            .. new GrantRoutes(services).Routes,
            .. new SessionRoutes(services).Routes,
            .. new UserRoutes(services).Routes,
            .. new TokenRoutes(services).Routes,
            .. new QuotaRoutes(services).Routes,
            .. new HistoryRoutes(services).Routes,
            .. new EventRoutes(services, hub).Routes,
            .. new ActivityRoutes(services).Routes,
            .. services.Faults is { } faults ? new FaultRoutes(services, faults).Routes : [],
            .. RegistryExchange.Routes(services),
            .. ConsoleRoutes.Routes,
        ];
        Lazy<byte[]> document = new(() => OpenApiDocument.Of(routes.Where(route => !IsUnlisted(route))));
        routes.Add(new AdminRoute("GET", "/openapi/v1.json", Right.Open, "This document.", async call =>
        {
            call.Http.Response.ContentType = "application/json";
            await call.Http.Response.Body.WriteAsync(document.Value, call.Aborted);
            return AdminResponse.Written;
        }));
        return routes;
    }

    /// <summary>True for a route that the OpenAPI document and the reference leave out.</summary>
    public static bool IsUnlisted(AdminRoute route) => route.IsBetweenNodes
        || route.Path is "/" or RegistryExchange.AdminPattern
        || route.Path.StartsWith("/console/", StringComparison.Ordinal);
}
