using System.CommandLine;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Cli.Manifests;

/// <summary><c>apply</c>: makes a cluster's topics, ACLs and quotas match a file.</summary>
internal sealed class ApplyCommand(ToolContext context, KafkaAdmin admin, Manifest file, CancellationToken cancellation)
{
    private const int Drift = 3;

    private readonly ClusterReader _cluster = new(admin, cancellation);

    public static Command Create(ClusterOptions options)
    {
        Argument<string> path = new("file") { Description = "A YAML file, as 'kraftsharp export' writes it" };
        Option<bool> execute = new("--execute")
        {
            Description = $"Apply changes (default: dry run, with exit code {Drift} if the cluster differs)",
        };
        Confirmation confirmation = new();
        Command command = new("apply", "Make topics, configs, ACLs and quotas match a file; a dry run by default")
        {
            path, execute, confirmation.Yes,
        };
        return options.AddTo(command).Run(options, async (context, cancellation) =>
        {
            Manifest file = ManifestReader.Parse(context.Required(path), TextFile.Read(context.Required(path)));
            await using KafkaAdmin admin = context.Admin();
            return await new ApplyCommand(context, admin, file, cancellation)
                .RunAsync(context.Value(execute), confirmation);
        });
    }

    /// <summary>Returns the line of a refused step. A broker's error has no field for the config that it means.
    /// </summary>
    private static string PlaceOf(Step step, ErrorCode error)
    {
        IEnumerable<Setting> suspects = (step, error) switch
        {
            (Step.CreateTopic created, ErrorCode.InvalidConfig) => created.Topic.Configs,
            (Step.AlterConfigs altered, ErrorCode.InvalidConfig) =>
                altered.Topic.Configs.IntersectBy(altered.Changes.Select(one => one.Name), config => config.Key),
            _ => [],
        };
        return suspects.Where(one => !TopicConfigs.All.TryGet(one.Key, out var key) || key.Check(one.Value) is not null)
            .ToArray() is [var only] ? only.Place : step.Place;
    }

    private async Task<int> RunAsync(bool executes, Confirmation confirmation)
    {
        string[] others =
            [.. (await _cluster.TopicNamesAsync()).Except(file.Topics?.Entries.Select(topic => topic.Name) ?? [])];
        List<Step> steps = await CompareAsync();
        context.Screen.Show(new Report("action", "kind", "name", "detail") { Empty = "no changes" }.AddRange(
            steps.Select(Cell[] (step) => [step.Action, step.Kind, step.Name, step.Detail])));
        if (file.Topics is not null && others.Length > 0)
        {
            context.Warn($"keeps {Amounts.Of(others.Length, "topic")} that the file does not name: "
                + TextFile.Excerpt(string.Join(", ", others)));
        }

        if (steps.Count == 0)
        {
            context.Warn("the cluster matches the file");
            return 0;
        }

        if (PrintFailures(await new StepSender(admin, steps, validateOnly: true, cancellation).RunAsync()))
        {
            context.Warn("nothing was changed");
            return CommandErrors.Failed;
        }

        await WarnAsync(steps, executes, confirmation);
        if (!executes)
        {
            context.Warn($"nothing was changed: add --execute to make {Amounts.Of(steps.Count, "change")}");
            return Drift;
        }

        var results = await new StepSender(admin, steps, validateOnly: false, cancellation).RunAsync();
        if (PrintFailures(results))
        {
            context.Warn($"made {results.Values.Count(one => one.IsOk)} of {Amounts.Of(steps.Count, "change")}; "
                + "the next run plans the rest");
            return CommandErrors.Failed;
        }

        context.Warn($"made {Amounts.Of(steps.Count, "change")}");
        return await WaitUntilVisibleAsync();
    }

    private async Task<List<Step>> CompareAsync() => Differences.Between(file, await _cluster.ReadAsync(file));

    private bool PrintFailures(Dictionary<Step, Outcome> results)
    {
        foreach ((Step step, Outcome result) in results.Where(pair => !pair.Value.IsOk))
        {
            ErrorCode error = step is Step.Conflict ? ErrorCode.None : result.Error;
            CommandErrors.PrintError(
                context, $"{PlaceOf(step, error)}: {step.Kind} '{step.Name}': {result.Text}", error,
                Hints.For(error, result.Text, context.Servers));
        }

        return results.Values.Any(result => !result.IsOk);
    }

    private async Task WarnAsync(List<Step> steps, bool executes, Confirmation confirmation)
    {
        List<string> warnings =
        [
            .. steps.OfType<Step.AddAcl>()
                .SelectMany(step => AclWarnings.Of(step.Acl).Select(warning => $"{step.Place}: {warning}")).Distinct(),
        ];
        int acls = steps.Count(step => step is Step.RemoveAcl);
        int quotas = steps.Count(step => step is Step.AlterQuota { Value: null });
        bool loses = acls + quotas > 0;
        if (loses)
        {
            warnings.Add(
                $"This removes {Amounts.Of(acls, "ACL")} and {Amounts.Of(quotas, "quota")} that the file lacks.");
        }

        foreach (Step.AlterConfigs step in steps.OfType<Step.AlterConfigs>())
        {
            if (await ConfigEdits.LossAsync(context, ConfigResource.Topic(step.Name), step.Changes, cancellation)
                is { } loss)
            {
                warnings.AddRange(loss.Sentences);
                loses |= loss.Records != 0;
            }
        }

        await confirmation.WarnAsync(context, warnings, executes && loses, cancellation);
    }

    // Brokers learn of changes asynchronously, and the user's next command must find them.
    private async Task<int> WaitUntilVisibleAsync()
    {
        const int maxAttempts = 25;
        for (int attempt = 1; await CompareAsync() is [var left, ..]; attempt++)
        {
            if (attempt == maxAttempts)
            {
                context.Warn($"{left.Place}: {left.Kind} '{left.Name}' still differs: {left.Detail}");
                return Drift;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20 * attempt), cancellation);
        }

        return 0;
    }
}
