using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Server.Admin.Routes.Dev;

/// <summary>Routes that inject faults. Only the nodes of a <c>dev</c> cluster have them.</summary>
internal sealed class FaultRoutes(AdminServices services, FaultFile file)
{
    private const string All = "/v1/faults";
    private const string One = All + "/{fault_id}";

    private readonly WaitLimit _limit = new(services.Time);

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", All, Right.DescribeCluster, "The injected faults, with their hits.",
            _ => new(Respond([.. file.Faults.Select(static fault => fault.Data)])))
        { Response = FaultJson.Default.IReadOnlyListFaultData },
        new("POST", All, Right.AlterCluster, "Injects a fault on all nodes.", AddAsync)
        { Body = FaultJson.Default.FaultSpec, Success = 201, Response = FaultJson.Default.FaultData },
        new("DELETE", All, Right.AlterCluster, "Heals all faults. The status is 409 if one of them never hit.",
            call => new(Heal(call, file.Faults)))
        { Response = FaultJson.Default.IReadOnlyListFaultData },
        new("GET", One, Right.DescribeCluster, "A fault, as soon as it has the given hits.", WaitAsync)
        {
            IsWait = true,
            Response = FaultJson.Default.FaultData,
            Query = [new("hits", "integer", "The number of hits to wait for (default 0)."), WaitLimit.Query],
        },
        new("DELETE", One, Right.AlterCluster, "Heals a fault. The status is 409 if it never hit.",
            call => new(Heal(call, [Find(call)])))
        { Response = FaultJson.Default.IReadOnlyListFaultData },
    ];

    private static AdminResponse Respond(IReadOnlyList<FaultData> faults) =>
        AdminResponse.Ok(faults, FaultJson.Default.IReadOnlyListFaultData);

    private static AdminResponse Heal(AdminCall call, IEnumerable<FaultFile.SharedFault> faults)
    {
        IReadOnlyList<FaultData> healed =
            call.IsDryRun ? [.. faults.Select(static fault => fault.Data)] : FaultControl.Heal(faults);
        return !call.IsDryRun && FaultControl.FindUnhit(healed) is { } unhit
            ? throw new AdminHttpException(409, 40901, unhit)
            : Respond(healed);
    }

    private async ValueTask<AdminResponse> AddAsync(AdminCall call)
    {
        FaultSpec spec = await call.ReadAsync(FaultJson.Default.FaultSpec);
        try
        {
            FaultControl.Check(
                spec, [.. services.Image.Cluster.Brokers.Keys.Union(services.Image.Cluster.Controllers.Keys)]);
            FaultData added = call.IsDryRun ? new(0, spec, 0) : file.Add(spec);
            return AdminResponse.Created(added, FaultJson.Default.FaultData, call.Link($"{All}/{added.Id}"));
        }
        catch (ArgumentException error)
        {
            throw AdminHttpException.BadRequest(error.Message);
        }
    }

    private async ValueTask<AdminResponse> WaitAsync(AdminCall call)
    {
        (FaultFile.SharedFault fault, long hits) = (Find(call), call.QueryLong("hits", 0));
        try
        {
            await _limit.RunAsync(
                call, limit => FaultControl.WaitAsync(fault, hits, services.Time, limit),
                () => $"hit {hits} of {fault.Data.Fault}, which has had {fault.Hits}");
            return AdminResponse.Ok(fault.Data, FaultJson.Default.FaultData);
        }
        catch (KeyNotFoundException error)
        {
            throw AdminHttpException.NotFound(error.Message);
        }
    }

    private FaultFile.SharedFault Find(AdminCall call)
    {
        try
        {
            return FaultControl.Find(file, call.RouteInt("fault_id"));
        }
        catch (KeyNotFoundException error)
        {
            throw AdminHttpException.NotFound(error.Message);
        }
    }
}
