using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>ACL routes. Without an authorizer, brokers reject every call with SECURITY_DISABLED.</summary>
internal sealed class AclRoutes(AdminServices services)
{
    private const string Acls = V3Scope.Root + "/acls";

    private static readonly AdminQuery[] Filter =
    [
        new("resource_type", "string", "TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID, DELEGATION_TOKEN, USER or ANY."),
        new("resource_name", "string", "The resource name (default: any)."),
        new("pattern_type", "string", "LITERAL, PREFIXED, MATCH or ANY."),
        new("principal", "string", "The principal, such as User:name (default: any)."),
        new("host", "string", "The host (default: any)."),
        new("operation", "string", "READ, WRITE and so on, or ANY."),
        new("permission", "string", "ALLOW, DENY or ANY."),
    ];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", Acls, Right.DescribeCluster, "The access control entries that match the query.", ListAsync)
        {
            Response = AdminJson.Default.V3ListAclData,
            Query = [.. Filter, AdminQuery.PageSize, AdminQuery.PageToken],
        },
        new("POST", Acls, Right.AlterCluster, "Creates an access control entry.", async call =>
        {
            AclBody body = await call.ReadAsync(AdminJson.Default.AclBody);
            return await CreateAsync(call, [body]);
        })
        { Body = AdminJson.Default.AclBody, Success = 201, Query = [AdminQuery.DryRun, EffectReview.Force] },
        new("POST", Acls + ":batch", Right.AlterCluster, "Creates several access control entries.", async call =>
        {
            AclBatchBody body = await call.ReadAsync(AdminJson.Default.AclBatchBody);
            return await CreateAsync(call, body.Data);
        })
        { Body = AdminJson.Default.AclBatchBody, Success = 201, Query = [AdminQuery.DryRun, EffectReview.Force] },
        new("DELETE", Acls, Right.AlterCluster,
            "Deletes the access control entries that match the query. resource_type, pattern_type, operation and "
            + "permission are required.", DeleteAsync)
        { Response = AdminJson.Default.AclDeletedData, Query = [.. Filter, AdminQuery.DryRun, EffectReview.Force] },
    ];

    private async ValueTask<AdminResponse> ListAsync(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        return scope.List(
            "KafkaAclList", await services.Acls.DescribeAsync(FilterOf(call)), PathOf, entry => View(scope, entry),
            AdminJson.Default.V3ListAclData);
    }

    private async ValueTask<AdminResponse> CreateAsync(AdminCall call, IReadOnlyList<AclBody> bodies)
    {
        V3Scope scope = services.Scope(call);
        List<AclBinding> entries = [.. bodies.Select(Entry)];
        services.Guards(call).ReviewCreation(entries);
        await services.Acls.CreateAsync(entries, call.IsDryRun);
        return new AdminResponse(
            201, null, null, entries is [var only] ? scope.Related(PathOf(only)).Url : scope.Related("acls").Url);
    }

    private async ValueTask<AdminResponse> DeleteAsync(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        foreach (string needed in new[] { "resource_type", "pattern_type", "operation", "permission" })
        {
            if (call.Query(needed) is null)
            {
                throw AdminHttpException.BadRequest($"{needed} is required, to prevent accidental deletion");
            }
        }

        string[] warnings = services.Guards(call).ReviewRemoval(FilterOf(call));
        IReadOnlyList<AclBinding> entries = await services.Acls.DeleteAsync(FilterOf(call), call.IsDryRun);
        AclDeletedData deleted = new([.. entries.Select(entry => View(scope, entry))])
        {
            Warnings = warnings.Length > 0 ? warnings : null,
        };
        return AdminResponse.Ok(deleted, AdminJson.Default.AclDeletedData);
    }

    private static AclFilter FilterOf(AdminCall call) => new()
    {
        ResourceType = AclNames.Parse<AclResourceType>("resource_type", call.Query("resource_type")),
        ResourceName = call.Query("resource_name"),
        PatternType = AclNames.Parse<AclPatternType>("pattern_type", call.Query("pattern_type")),
        Principal = call.Query("principal"),
        Host = call.Query("host"),
        Operation = AclNames.Parse<AclOperation>("operation", call.Query("operation")),
        Permission = AclNames.Parse<AclPermission>("permission", call.Query("permission")),
    };

    private static AclBinding Entry(AclBody body) => new(
        AclNames.Parse<AclResourceType>("resource_type", body.ResourceType), body.ResourceName, body.Principal,
        AclNames.Parse<AclOperation>("operation", body.Operation))
    {
        PatternType = AclNames.Parse<AclPatternType>("pattern_type", body.PatternType),
        Host = body.Host,
        Permission = AclNames.Parse<AclPermission>("permission", body.Permission),
    };

    private static AclData View(V3Scope scope, AclBinding entry) => new(
        scope.Metadata(PathOf(entry)), scope.ClusterId, AclNames.Of(entry.ResourceType),
        entry.ResourceName, AclNames.Of(entry.PatternType), entry.Principal, entry.Host,
        AclNames.Of(entry.Operation), AclNames.Of(entry.Permission))
    {
        Warnings = AclWarnings.Of(entry) is [_, ..] warnings ? warnings : null,
    };

    /// <summary>Returns the query that matches only this entry.</summary>
    private static string PathOf(AclBinding entry) =>
        $"acls?resource_type={AclNames.Of(entry.ResourceType)}"
        + $"&resource_name={V3Scope.Escape(entry.ResourceName)}"
        + $"&pattern_type={AclNames.Of(entry.PatternType)}&principal={V3Scope.Escape(entry.Principal)}"
        + $"&host={V3Scope.Escape(entry.Host)}&operation={AclNames.Of(entry.Operation)}"
        + $"&permission={AclNames.Of(entry.Permission)}";
}
