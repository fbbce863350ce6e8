using KRaftSharp.Broker.Events;
using KRaftSharp.Client;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Balancing;

namespace KRaftSharp.Server.Admin.Routes.Placement;

/// <summary>Routes that show the balance, and have the active controller start or stop a run.</summary>
internal sealed class BalanceRoutes(AdminServices services)
{
    private const string Path = "/v1/balance";
    private const int MaxPartitions = 1000;
    private const int PlanBytesPerPartition = 1000;

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", Path, Right.DescribeCluster, "The balancer's mode, its running moves, and its recent plans.",
            StatusAsync)
        { Response = BalanceJson.Default.BalanceData },
        new("GET", Path + "/plan", Right.DescribeCluster, "The load of each broker, now and after a plan.",
            async call => Respond(await PlanAsync(call, await SurveyAsync(call))))
        { Response = BalanceJson.Default.BalancePlanData },
        new("POST", Path, Right.BalanceCluster,
            "Has the active controller balance the cluster, and returns the plan.", StartAsync)
        {
            Body = BalanceJson.Default.BalanceBody, Response = BalanceJson.Default.BalancePlanData,
            Query = [AdminQuery.DryRun],
        },
        new("DELETE", Path, Right.BalanceCluster, "Cancels the balancer's moves.", StopAsync)
        { Success = 204, Query = [AdminQuery.DryRun] },
    ];

    private BalanceBoard Board => services.Balancer.Board;

    private async ValueTask<AdminResponse> StatusAsync(AdminCall call)
    {
        (IBalanceCluster cluster, RunRecord record) = (services.Balancer.NewView(), Board.Record);
        ClusterState state = await cluster.DescribeAsync([.. record.Moves.Values.Select(move => move.Partition.Topic)]);
        BalanceOptions options = Board.Options;
        Rest? rest = options.IsEnabled ? Rest.BesideOperator(state, record) ?? Board.Permit(state).Rest : null;
        BalanceRunData? run = null;
        if (record.Head is { } head)
        {
            var disks = await MoveProgress.DisksAsync(cluster, state, record.Moves.Values, []);
            BalanceMoveData[] moves = [.. record.Moves.Values.Select(move => Show(move) with
            {
                CopiedBytes = MoveProgress.Of(move, disks).CopiedBytes,
                IsStalled = record.StalledMoves.Contains(move.Partition),
            })];
            long left = Math.Max(0, head.BytesLeft - moves.Sum(move => move.CopiedBytes));
            double elapsedMs = services.Time.WallClockMs() - head.Plan.TimeMs, done = head.Plan.Bytes - left;
            run = new BalanceRunData(
                OwnerOf(head), head.Rate, head.Plan.Number > 0 ? Show(head) : null, head.MovesLeft, left,
                done > 0 && elapsedMs > 0 ? (long)(elapsedMs * left / done) : null, moves);
        }

        return AdminResponse.Ok(
            new BalanceData(
                options.IsEnabled, options.IntervalMs, options.HealAfterMs, rest?.Text, run,
                [.. Board.Plans.Select(Show)]),
            BalanceJson.Default.BalanceData);
    }

    private async ValueTask<AdminResponse> StartAsync(AdminCall call)
    {
        BalanceBody body = await call.ReadAsync(BalanceJson.Default.BalanceBody);
        HashSet<int> drained = [.. body.Drain ?? []], added = [.. body.Add ?? []];
        Survey survey = (await SurveyAsync(call)).WithCordon(added, isCordoned: false);
        string? error = body switch
        {
            { ThrottleBytes: < 1 } => "throttle_bytes must be at least 1",
            _ when added.Overlaps(drained) => "a broker cannot be both added and decommissioned",
            _ when added.Where(id => !survey.State.IsLive(id)).ToArray() is [var id, ..] =>
                $"broker {id} is not running",
            _ => survey.CheckDrain(drained),
        };
        if (error is not null)
        {
            throw AdminHttpException.BadRequest($"Nothing was changed: {error}");
        }

        if (Rest.BesideOperator(survey.State, Board.Record) is { } rest)
        {
            throw new AdminHttpException(409, 40901, $"Nothing was changed: {rest.Text}");
        }

        call.ConfirmSeen(
            "The brokers have changed since the preview, so the plan would be another one",
            NodeCluster.BrokersOf(services.Image).Select(one => $"{one.Id} {one.IsFenced} {one.IsCordoned}"));
        PlanReport report = await PlanAsync(call, survey.WithCordon(drained));
        foreach (int id in added)
        {
            await services.Configs.AlterAsync(
                ConfigResourceType.Broker, $"{id}", [new(BalanceConfigs.Cordon, null)], call.IsDryRun);
            await services.WaitForAsync(
                image => call.IsDryRun || image.Cluster.Broker(id)?.TakesReplicas == true ? image : null);
        }

        long rate = body.ThrottleBytes ?? Board.Options.ThrottleBytes;
        RunRecord request = new() { Head = RunHead.After(Board.Record.Head, RunHead.Request, rate) };
        request.Cordons.UnionWith(drained);
        await StoreAsync(call, request);
        HttpChange.Current?.Done = Asked(WishOf(drained, added));
        return Respond(report);
    }

    private static NodeEvent Asked(string wish) => new(EventKinds.Change, "balancer", $"was asked to {wish}");

    private static string WishOf(IEnumerable<int> drained, IEnumerable<int> added) => string.Join(
        " and ",
        drained.Order().Select(id => $"decommission broker {id}")
            .Concat(added.Order().Select(id => $"recommission broker {id}")).DefaultIfEmpty("balance the cluster"));

    private async ValueTask<AdminResponse> StopAsync(AdminCall call)
    {
        RunHead head = Board.Record.Head ?? throw AdminHttpException.NotFound("The balancer is not running");
        call.ConfirmSeen(
            $"The balancer now has another plan: {head.Plan.Summary}",
            [$"{head.Owner} {head.Term} {head.Plan.TimeMs}"]);
        await StoreAsync(call, new RunRecord { StoppedTerm = head.Term });
        HttpChange.Current?.Done = Asked("stop");
        return AdminResponse.NoContent;
    }

    private Task StoreAsync(AdminCall call, RunRecord record) => services.Configs.AlterAsync(
        ConfigResourceType.Broker, "", record.Keys().Select(key => new ConfigValueUpdate(key, "")), call.IsDryRun);

    private async Task<Survey> SurveyAsync(AdminCall call)
    {
        call.Budget.Memory.Add(
            services.Image.Topics.ById.Values.Sum(topic => (long)topic.Partitions.Count) * PlanBytesPerPartition);
        try
        {
            return await Survey.TakeAsync(services.Balancer.NewView());
        }
        catch (KafkaException error)
        {
            throw AdminHttpException.Of(error.Code, $"No plan is possible now: {error.Message}");
        }
    }

    private Task<PlanReport> PlanAsync(AdminCall call, Survey survey)
    {
        RunRecord record = Board.Record;
        return call.Budget.RunAsync(() => new PlanReport(survey, survey.Plan(id => record.Owns(id, survey.State))));
    }

    private static AdminResponse Respond(PlanReport report)
    {
        BalancePlan plan = report.Plan;
        return AdminResponse.Ok(
            new BalancePlanData(
                report.Summary, plan.Moves.Count, plan.CopiedBytes,
                [.. Measure.All.Select(one => new BalanceMeasureData(
                    one.Name, Math.Abs(one.Deviation(plan.Before)), one.IsEven(plan.Before)))],
                [.. plan.Before.Zip(plan.After, (before, after) => new BalanceBrokerData(
                    before.Broker.Id, before.Broker.Rack, before.Broker.IsFenced, before.Broker.IsCordoned,
                    Show(before), Show(after)))],
                [.. plan.Moves.Take(MaxPartitions).Select(Show)], [.. report.Notes().Select(note => note.Text)]),
            BalanceJson.Default.BalancePlanData);
    }

    private static string OwnerOf(RunHead head) => head.IsOfTool ? RunHead.Tool : head.Owner;

    private static BalanceLoadData Show(BrokerLoad load) => new(load.Bytes, load.Replicas, load.Leaders);

    private static BalanceMoveData Show(PlannedMove move) =>
        new(move.Partition.Topic, move.Partition.Partition, move.Current, move.Replicas, move.CopiedBytes);

    private static BalanceEventData Show(RunHead head) =>
        new(head.Plan.TimeMs, OwnerOf(head), head.Plan.Summary, head.Plan.Moves, head.Plan.Bytes);
}
