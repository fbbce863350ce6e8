using KRaftSharp.Broker.Events;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>Routes that fence and unfence a live broker. While fenced, it replicates, but leads nothing and is in no
/// ISR.</summary>
/// <remarks>Only the broker can request this (BrokerHeartbeat), so the call is forwarded to its own endpoint.</remarks>
internal sealed class FenceRoutes(AdminServices services)
{
    private const string One = "/v1/brokers/{broker_id}";

    private static readonly AdminQuery Force =
        new("force", "boolean", "Fence even if partitions would become unavailable.");

    public IEnumerable<AdminRoute> Routes =>
    [
        new("POST", One + ":fence", Right.AlterCluster,
            "Fences a live broker until it is unfenced or restarted. Leadership moves; replication continues. "
            + "Rejected if partitions would become unavailable.", FenceAsync)
        { Response = AdminJson.Default.HealthResult, Query = [AdminQuery.DryRun, Force] },
        new("POST", One + ":unfence", Right.AlterCluster, "Unfences a broker that was fenced by request.",
            UnfenceAsync)
        { Response = AdminJson.Default.HealthResult, Query = [AdminQuery.DryRun] },
    ];

    private async ValueTask<AdminResponse> FenceAsync(AdminCall call)
    {
        BrokerRegistration broker = V3.ClusterRoutes.Broker(call, services.Image);
        HealthResult risk = HealthResult.Of(
            ClusterHealth.CheckRestart(services.Image, services.Effective, broker.Id));
        call.ConfirmSeen(
            $"The partitions that need broker {broker.Id} have changed since the preview",
            risk.Reasons.Select(reason => reason.Message));
        HttpChange.Current?.Done = new(EventKinds.Change, $"broker {broker.Id}", "was fenced by request");
        if (risk.Status == HealthStatus.Red && !call.Flag("force"))
        {
            throw new AdminHttpException(409, 40901, $"{risk.Reasons[0].Message}. Use force=true to fence anyway");
        }

        await services.Kafka.RequireControllerAsync();
        if (broker.Id != services.Node.Config.NodeId)
        {
            return await ForwardAsync(call, broker.Id, "fence");
        }

        if (!call.IsDryRun)
        {
            services.Node.SetOperatorFence(true);
            await services.WaitForAsync(image =>
                image.Cluster.Broker(broker.Id) is { IsFenced: true } done ? done : null);
        }

        return Respond(risk);
    }

    private async ValueTask<AdminResponse> UnfenceAsync(AdminCall call)
    {
        BrokerRegistration broker = V3.ClusterRoutes.Broker(call, services.Image);
        HttpChange.Current?.Done = new(EventKinds.Change, $"broker {broker.Id}", "was unfenced");
        await services.Kafka.RequireControllerAsync();
        if (broker.Id != services.Node.Config.NodeId)
        {
            return await ForwardAsync(call, broker.Id, "unfence");
        }

        if (!services.Node.IsOperatorFenced)
        {
            throw new AdminHttpException(409, 40901, $"Broker {broker.Id} is not fenced by request");
        }

        if (!call.IsDryRun)
        {
            services.Node.SetOperatorFence(false);
            await services.WaitForAsync(image =>
                image.Cluster.Broker(broker.Id) is { IsFenced: false } done ? done : null);
        }

        return Respond(HealthResult.Of([]));
    }

    private async Task<AdminResponse> ForwardAsync(AdminCall call, int broker, string action) =>
        Respond(await services.Peers.PostAsync(
            broker, $"/v1/brokers/{broker}:{action}?force=true{(call.IsDryRun ? "&dry_run=true" : "")}",
            AdminJson.Default.HealthResult));

    private static AdminResponse Respond(HealthResult response) =>
        AdminResponse.Ok(response, AdminJson.Default.HealthResult);
}
