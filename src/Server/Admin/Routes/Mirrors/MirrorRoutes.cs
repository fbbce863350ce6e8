using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Mirrors;

/// <summary>Routes that show, create, change, switch and delete mirrors.</summary>
internal sealed class MirrorRoutes(AdminServices services)
{
    private const string All = "/v1/mirrors";
    private const string One = All + "/{mirror}";

    private static readonly AdminQuery[] ChangeQuery =
    [
        AdminQuery.DryRun,
        new("timeout_ms", "integer", "The wait for the source and for the last records (default 10000)."),
    ];

    private static readonly AdminQuery MirrorId =
        new("mirror_id", "string", "Respond with 404 unless the mirror has this id.");

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", All, Right.DescribeCluster, "Lists the mirrors, with the state of each topic.", ListAsync)
        { Response = MirrorJson.Default.ListMirrorStatus },
        new("GET", One, Right.DescribeCluster, "Shows the state and the lag of a mirror's topics.", ShowAsync)
        { Response = MirrorJson.Default.MirrorStatus },
        Change("POST", All, "Connects to a source, and starts to copy it with the same offsets.", CreateAsync) with
        {
            Body = MirrorJson.Default.CreateMirrorBody,
            Query = ChangeQuery,
        },
        Change("POST", One + ":alter", "Changes the addresses, the credentials or the topics of a mirror.",
            AlterAsync) with
        {
            Body = MirrorJson.Default.AlterMirrorBody,
        },
        Switch(MirrorAction.Promote, ":promote", "Copies the last records and offsets, and makes topics writable."),
        Switch(MirrorAction.Failover, ":failover", "Aborts open transactions, and makes topics writable."),
        Change("DELETE", One, "Forgets a mirror whose topics are writable, and its credentials.",
            call => ChangeAsync(call, new MirrorCommand(MirrorAction.Delete, SeenMirror(call)))),
    ];

    private static AdminRoute Change(string method, string path, string summary, AdminHandler handle) =>
        new(method, path, Right.AlterCluster, summary, handle)
        {
            Response = MirrorJson.Default.ChangedMirror,
            Query = [MirrorId, .. ChangeQuery],
        };

    // An error of the source cluster is never returned as 401 or 403, because those would blame the HTTP caller's own
    // login or permissions.
    private static AdminHttpException ErrorOf(MirrorAction action, ErrorCode error, string message) => error switch
    {
        ErrorCode.ResourceNotFound => AdminHttpException.NotFound(message),
        ErrorCode.PolicyViolation or ErrorCode.DuplicateResource => new(409, 40901, message),
        _ when ErrorCodes.IsRetriable(error) || error == ErrorCode.BrokerNotAvailable => new(503, 50003, message),
        _ when error == ErrorCode.InvalidRequest || action is MirrorAction.Create or MirrorAction.Alter =>
            AdminHttpException.BadRequest(message),
        _ => new(409, 40901, message),
    };

    private static SourceLogin LoginOf(string? config, Dictionary<string, byte[]>? files)
    {
        try
        {
            return new SourceLogin(PropertyText.Parse(config?.TrimStart('\uFEFF') ?? ""), files ?? []);
        }
        catch (FormatException error)
        {
            throw AdminHttpException.BadRequest($"source_config: {error.Message}");
        }
    }

    private static MirrorCommand WithQuery(AdminCall call, MirrorCommand command) => command with
    {
        IsDryRun = call.IsDryRun,
        TimeoutMs = (int)call.QueryLong("timeout_ms", command.TimeoutMs, 1, MirrorCommand.MaxTimeoutMs),
    };

    // A switch cannot be undone, so it must not take a topic or accept a loss that its preview did not name. The losses
    // of a failover are lags, which change all the time while the source runs. So it only counts whether there is one,
    // and a caller who has accepted a loss can also fail over without one.
    private static void ConfirmPlan(AdminCall call, MirrorAction action, MirrorResult plan)
    {
        const string AnyLoss = "a loss";
        IEnumerable<string> losses =
            from item in plan.Change!.Plan ?? []
            where item.Result == PlanResults.Lost
            select action == MirrorAction.Failover ? AnyLoss : $"{item.Kind} {item.Name}: {item.Detail}";
        bool acceptsLoss = action == MirrorAction.Failover && call.HasSeen([.. plan.Change.Topics, AnyLoss]);
        call.ConfirmSeen(
            $"The topics or the losses of mirror {plan.Change.Mirror} have changed since the preview",
            plan.Change.Topics.Concat(acceptsLoss ? [AnyLoss] : losses.Distinct()));
    }

    private AdminRoute Switch(MirrorAction action, string verb, string summary) =>
        Change("POST", One + verb, summary, call => SwitchAsync(call, action)) with
        {
            Body = MirrorJson.Default.SwitchMirrorBody,
            IsBodyOptional = true,
        };

    /// <summary>Returns the name in the path, unless another mirror has replaced the one that the caller has seen.
    /// </summary>
    private string SeenMirror(AdminCall call)
    {
        string name = call.Route("mirror");
        return call.Query(MirrorId.Name) is { } id
            && services.Image.Mirrors.Definitions.GetValueOrDefault(name) is { } mirror && id != mirror.Id.ToString()
            ? throw AdminHttpException.NotFound(
                $"The mirror {name} was deleted and created again, so it has another id now")
            : name;
    }

    private async ValueTask<AdminResponse> ListAsync(AdminCall call) => AdminResponse.Ok(
        (await RunAsync(call, new MirrorCommand(MirrorAction.Status, null))).Mirrors!,
        MirrorJson.Default.ListMirrorStatus);

    private async ValueTask<AdminResponse> ShowAsync(AdminCall call) => AdminResponse.Ok(
        (await RunAsync(call, new MirrorCommand(MirrorAction.Status, call.Route("mirror")))).Mirrors![0],
        MirrorJson.Default.MirrorStatus);

    private async ValueTask<AdminResponse> CreateAsync(AdminCall call)
    {
        CreateMirrorBody body = await call.ReadAsync(MirrorJson.Default.CreateMirrorBody);
        return await ChangeAsync(call, new MirrorCommand(MirrorAction.Create, body.Name)
        {
            Source = body.Source,
            Login = LoginOf(body.SourceConfig, body.Files),
            Topics = body.Topics,
            CopiesAcls = body.Acls,
        });
    }

    private async ValueTask<AdminResponse> AlterAsync(AdminCall call)
    {
        AlterMirrorBody body = await call.ReadAsync(MirrorJson.Default.AlterMirrorBody);
        if (body is { SourceConfig: null, Files: not null })
        {
            throw AdminHttpException.BadRequest(
                "files needs source_config, because credentials are replaced as a whole");
        }

        return await ChangeAsync(call, new MirrorCommand(MirrorAction.Alter, SeenMirror(call))
        {
            Source = body.Source,
            Login = body.SourceConfig is null ? null : LoginOf(body.SourceConfig, body.Files),
            Topics = body.Topics,
            CopiesAcls = body.Acls == true,
            ChangesAcls = body.Acls is not null,
            AcceptsLoss = body.AcceptLoss,
        });
    }

    private async ValueTask<AdminResponse> SwitchAsync(AdminCall call, MirrorAction action)
    {
        byte[] json = await call.ReadBytesAsync();
        SwitchMirrorBody body = json.Length == 0
            ? new()
            : await call.ParseAsync(json, MirrorJson.Default.SwitchMirrorBody, call.Budget.Memory);
        MirrorCommand command = WithQuery(
            call, new(action, SeenMirror(call)) { Topics = body.Topics, AcceptsLoss = body.AcceptLoss });
        if (!call.IsDryRun && call.Http.Request.Headers.IfMatch.Count > 0)
        {
            ConfirmPlan(call, action, await RunAsync(call, command with { IsDryRun = true, IsPlanOnly = true }));
        }

        MirrorResult result = await RunAsync(call, command);
        if (call.IsDryRun)
        {
            ConfirmPlan(call, action, result);
        }

        return AdminResponse.Ok(result.Change!, MirrorJson.Default.ChangedMirror);
    }

    private async ValueTask<AdminResponse> ChangeAsync(AdminCall call, MirrorCommand command)
    {
        MirrorResult result = await RunAsync(call, WithQuery(call, command));
        return AdminResponse.Ok(result.Change!, MirrorJson.Default.ChangedMirror);
    }

    private async Task<MirrorResult> RunAsync(AdminCall call, MirrorCommand command)
    {
        MirrorResult result =
            await services.Mirrors.RunAsync(command, new(HttpChange.Current?.Actor, call.Caller.MayDescribeTopic));
        HttpChange.Current?.HasTold = result.ChangeMadeBy(command) is not null;
        string aborted = string.Concat(
            from one in result.Change?.Aborted ?? []
            select $" Aborted: {one.Topic}-{one.Partition} from offset {one.FirstOffset}.");
        string warnings = string.Concat(result.Change?.Warnings.Select(warning => $"\n{warning}.") ?? []);
        return result.Error == ErrorCode.None
            ? result
            : throw ErrorOf(command.Action, result.Error, result.Message + aborted + warnings);
    }
}
