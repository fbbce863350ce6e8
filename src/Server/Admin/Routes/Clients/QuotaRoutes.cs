using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Clients;

/// <summary>Routes for client quotas (KIP-546).</summary>
internal sealed class QuotaRoutes(AdminServices services)
{
    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/quotas", Right.DescribeClusterConfigs, "The quotas of users, client ids and IP addresses.",
            ListAsync)
        { Response = SecurityJson.Default.ListQuotaData },
        new("POST", "/v1/quotas:alter", Right.AlterClusterConfigs,
            "Sets the quotas of an entity. A null name is the default entity; a null value removes the quota.",
            AlterAsync)
        { Body = SecurityJson.Default.QuotaData, Success = 204, Query = [AdminQuery.DryRun] },
    ];

    private async ValueTask<AdminResponse> ListAsync(AdminCall call) =>
        await services.Kafka.CallAnyAsync(new DescribeClientQuotasRequest(), (DescribeClientQuotasResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode, response.ErrorMessage);
            List<QuotaData> quotas = (response.Entries ?? []).ConvertAll(entry => new QuotaData(
                entry.Entity.ToDictionary(part => part.EntityType, part => part.EntityName),
                entry.Values.ToDictionary(value => value.Key, value => (double?)value.Value)));
            return AdminResponse.Ok(quotas, SecurityJson.Default.ListQuotaData);
        });

    private async ValueTask<AdminResponse> AlterAsync(AdminCall call)
    {
        QuotaData body = await call.ReadAsync(SecurityJson.Default.QuotaData);
        if (body.Values.Count == 0)
        {
            throw AdminHttpException.BadRequest("A quota needs at least one limit to set or to remove");
        }

        AlterClientQuotasRequest.EntryData entry = new();
        foreach ((string type, string? name) in body.Entity)
        {
            entry.Entity.Add(new() { EntityType = type, EntityName = name });
        }

        foreach ((string key, double? value) in body.Values)
        {
            entry.Ops.Add(new() { Key = key, Value = value ?? 0, Remove = value is null });
        }

        services.Guards(call).Review(new Client.Admin.QuotaEntity(body.Entity), body.Values);
        AlterClientQuotasRequest request = new() { Entries = [entry], ValidateOnly = call.IsDryRun };
        return await services.Kafka.CallAnyAsync(request, (AlterClientQuotasResponse response) =>
        {
            AdminHttpException.ThrowIf(response.Entries[0].ErrorCode, response.Entries[0].ErrorMessage);
            return AdminResponse.NoContent;
        });
    }
}
