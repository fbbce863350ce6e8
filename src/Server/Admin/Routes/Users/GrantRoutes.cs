using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Admin.V3;

namespace KRaftSharp.Server.Admin.Routes.Users;

/// <summary>The route that creates the ACLs of an <see cref="AclRequest"/>, as <c>acls add</c> does.</summary>
internal sealed class GrantRoutes(AdminServices services)
{
    // Each operation is combined with each resource.
    private const int MaxAcls = 10_000;

    public IEnumerable<AdminRoute> Routes =>
    [
        new("POST", "/v1/acls", Right.AlterCluster,
            "Creates ACLs for operations, or for a producer or consumer. Warns of those that can never match.",
            CreateAsync)
        {
            Body = SecurityJson.Default.GrantBody, Response = SecurityJson.Default.GrantData, Success = 201,
            Query = [AdminQuery.DryRun, EffectReview.Force],
        },
    ];

    private async ValueTask<AdminResponse> CreateAsync(AdminCall call)
    {
        AclBinding[] acls = BindingsOf(await call.ReadAsync(SecurityJson.Default.GrantBody));
        services.Guards(call).ReviewCreation(acls);
        await services.Acls.CreateAsync(acls, call.IsDryRun);
        AclBody[] bodies = Array.ConvertAll(acls, acl => new AclBody(
            AclNames.Of(acl.ResourceType), acl.ResourceName, AclNames.Of(acl.PatternType), acl.Principal, acl.Host,
            AclNames.Of(acl.Operation), AclNames.Of(acl.Permission)));
        return AdminResponse.Of(201, new GrantData(bodies, AclWarnings.Of(acls)), SecurityJson.Default.GrantData);
    }

    private static AclBinding[] BindingsOf(GrantBody body)
    {
        if (body.Resources.Any(one => one is null)
            || (long)body.Resources.Count * (body.Operations?.Count ?? 1) > MaxAcls)
        {
            throw AdminHttpException.BadRequest($"A resource must not be null, and a request can have {MaxAcls} ACLs");
        }

        AclRequest request = new(
            [body.Principal],
            [.. body.Resources.Select(one => (AclNames.Parse<AclResourceType>("type", one.Type), one.Name))],
            [.. (body.Operations ?? []).Select(name => AclNames.Parse<AclOperation>("operations", name))],
            new ClientRoles(body.Producer, body.Consumer))
        {
            Hosts = [body.Host],
            PatternType = AclNames.Parse<AclPatternType>("pattern_type", body.PatternType),
            Permission = AclNames.Parse<AclPermission>("permission", body.Permission),
        };
        try
        {
            return request.ToBindings();
        }
        catch (Exception error) when (error is ArgumentException or FormatException)
        {
            throw AdminHttpException.BadRequest(char.ToUpperInvariant(error.Message[0]) + error.Message[1..]);
        }
    }
}
