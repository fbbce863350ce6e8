using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Partitions;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using BalanceConfigs = KRaftSharp.Quorum.Configs.BalanceConfigs;
using Resource = KRaftSharp.Quorum.Metadata.ConfigResource;

namespace KRaftSharp.Cli.Balance;

/// <summary><c>balance</c>: plans an even cluster, and applies the plan with <c>--execute</c>.</summary>
internal sealed class BalanceCommand
{
    private const string Resume = "'kraftsharp balance --execute' finishes the moves and restores the throttles";

    private readonly Option<string[]> _drain = new("--drain")
    {
        Description = "Decommission these brokers, such as 4,5: move all replicas off and keep them empty",
        HelpName = "ids",
    };

    private readonly Option<string?> _throttle = new("--throttle")
    {
        Description = "Bytes per second into and out of each broker, such as 20MB "
            + "(default: kraftsharp.balance.throttle.bytes, 50 MiB)",
        HelpName = "rate",
    };

    private readonly Option<bool> _execute = new("--execute") { Description = "Apply changes (default: dry run)" };

    public static Command Create(ClusterOptions options)
    {
        BalanceCommand balance = new();
        Command command = new(
            "balance", "Even out bytes, replicas and leaders, or decommission brokers; a dry run by default")
        {
            balance._drain, balance._throttle, balance._execute,
        };
        return options.AddTo(command).Run(options, balance.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        int[] drained = [.. (context.Value(_drain) ?? []).SelectMany(ids => ids.Split(',')).Select(ParseBroker)];
        long? throttle = context.Value(_throttle) is { } text ? UnitOption.ParseThrottle(text) : null;
        await using KafkaAdmin admin = context.Admin();
        AdminCluster cluster = new(admin, cancellation);
        var configs = (await cluster.DescribeConfigsAsync(Resource.DefaultBroker))!;
        BalanceOptions options = BalanceOptions.Of(configs.GetValueOrDefault);
        cluster.DiskMaxPercent = options.DiskMaxPercent;
        Survey survey = await Survey.TakeAsync(cluster);
        RunRecord record = RunRecord.Of(configs.Keys);
        if (survey.CheckDrain(drained) is { } error)
        {
            throw new ToolException($"nothing was changed: {error}", "'kraftsharp cluster describe' shows the brokers");
        }

        Rest? rest = Rest.BesideOperator(survey.State, record);
        if (rest is not null && context.Value(_execute))
        {
            throw new ToolException(
                $"nothing was changed: {rest.Text}", "wait for its end; 'kraftsharp partitions moves' shows it",
                ErrorCode.ReassignmentInProgress);
        }

        survey = survey.WithCordon([.. drained, .. record.Cordons]);
        PlanReport report = new(survey, survey.Plan(id => record.Owns(id, survey.State)));
        long rate = throttle ?? options.ThrottleBytes;
        bool hasWork = report.Plan.Moves.Count > 0 || drained.Length > 0 || record.Head is not null;
        BalanceOutput.Show(context, report, rate);
        await MoveWarning.ShowAsync(context, admin, report.Plan.Moves.ToDictionary(
            move => new TopicPartition(move.Partition.Topic, move.Partition.Partition), move => move.Replicas),
            cancellation);
        await (hasWork ? new PlanChecks(admin, cancellation).RequireAlterClusterAsync() : Task.CompletedTask);
        if (context.Value(_execute))
        {
            RunHead head = RunHead.After(record.Head, $"{RunHead.Tool}-{Guid.NewGuid().ToString("N")[..8]}", rate);
            return await ExecuteAsync(context, report, head, drained, options.DiskMaxPercent, cancellation);
        }

        if (rest is not null || record.Head is not null)
        {
            context.Warn($"{rest?.Text ?? "a run is in progress"}; the plan assumes that its running moves have ended");
        }

        if (hasWork || survey.State.Misled.Any())
        {
            context.Warn("nothing was changed: add --execute to apply the plan");
        }

        return 0;
    }

    private static async Task<int> ExecuteAsync(
        ToolContext context, PlanReport plan, RunHead head, int[] drained, int diskMaxPercent,
        CancellationToken cancellation)
    {
        // The run outlasts a change of the controller, so its client must not give up at an outage.
        AdminOptions options = context.Config(warns: false).Build(AdminOptions.FromProperties);
        string clientId = options.ClientId == ClusterOptions.ClientId ? BalanceConfigs.ClientId : options.ClientId;
        await using KafkaAdmin admin = KafkaAdmin.Create(options with { ClientId = clientId });
        using BalanceOutput output = new(context, plan);
        AdminCluster cluster = new(admin, CancellationToken.None) { DiskMaxPercent = diskMaxPercent };
        RunServices services = new(cluster, TimeProvider.System, _ => new(head.Rate), output.Warn)
        {
            ClientId = clientId,
            Planned = output.Planned,
            Progressed = output.Progressed,
        };
        BalanceRun run = new(services, head, drained, plan);
        try
        {
            await run.RunAsync(cancellation);
        }
        catch (KafkaException error) when (run.Record.HasWork && run.Rest != Rest.Stopped)
        {
            throw new ToolException(error.Message, Resume, error.Code);
        }

        if (run.Rest != Rest.Replaced && run.Record.HasWork)
        {
            output.Warn($"{Leftovers(run.Record)}; a KRaftSharp controller finishes that by itself, and otherwise the "
                + "next 'kraftsharp balance --execute' does");
        }

        if (run.Rest is { } rest)
        {
            output.Warn(rest.Text);
            return cancellation.IsCancellationRequested ? CommandErrors.Interrupted : CommandErrors.Failed;
        }

        PlanReport result = run.Report!;
        output.Finish(result, run.FinishedMoves);
        bool isDrained = !result.Plan.Before.Any(load => drained.Contains(load.Broker.Id) && load.Replicas > 0);
        bool isStuck = run.FinishedMoves == 0 && result.Plan.Moves.Count > 0;
        return isDrained && !isStuck && run.SkippedMoves == 0 ? 0 : CommandErrors.Failed;
    }

    private static string Leftovers(RunRecord record) => record.Moves.Count > 0
        ? $"{Amounts.Of(record.Moves.Count, "move")} cannot be cancelled safely, and stay throttled"
        : "the cordon or the throttle of a broker that is down could not be changed";

    private static int ParseBroker(string text) =>
        int.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out int id)
            ? id
            : throw new ArgumentException($"--drain must be a list of node ids such as 4,5, not '{text}'");
}
