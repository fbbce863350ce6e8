using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Cli.Topics;

/// <summary>The steps before a change of configs: reads values with units, and says what the change means.</summary>
internal static class ConfigEdits
{
    /// <summary>Parses <c>key=value</c> arguments, and converts durations and sizes to numbers.</summary>
    public static IEnumerable<ConfigChange> Parse(string[]? pairs) => KeyValueOption.Parse(pairs).Select(
        pair => ConfigChange.Set(pair.Key, ConfigUnits.Resolve(pair.Key, pair.Value)));

    /// <summary>Prints durations and sizes in words, so that 30 is not taken for 30 days.</summary>
    public static void PrintInWords(ToolContext context, IEnumerable<ConfigChange> changes)
    {
        foreach (ConfigChange change in context.Screen.IsJson ? [] : changes)
        {
            if (ConfigUnits.InWords(change.Name, change.Value) is { } words)
            {
                context.Warn($"{change.Name}={change.Value} means {words}");
            }
        }
    }

    /// <summary>Estimates the records that validated changes delete. Returns null for harmless changes.</summary>
    /// <param name="triesAgain">True to try again with the command's whole timeout, if the facts could not be read in
    /// the short time for which a person would wait.</param>
    public static async Task<DataLoss?> LossAsync(
        ToolContext context, ConfigResource resource, ConfigChange[] changes, CancellationToken cancellation,
        bool triesAgain = false)
    {
        DataLoss? loss = await EstimateAsync(context.DetailTimeout);
        return triesAgain && loss is { Records: null }
            ? await EstimateAsync(HttpLogin.TimeoutOf(context.Config(warns: false)))
            : loss;

        async Task<DataLoss?> EstimateAsync(TimeSpan timeout)
        {
            await using KafkaAdmin side = context.SideAdmin(timeout);
            return await RetentionChange.EstimateAsync(
                new StoredRecords(side, cancellation), resource, changes, DateTimeOffset.UtcNow);
        }
    }

    /// <summary>Has the changes validated, and returns their effects.</summary>
    public static async Task<List<Effect>> PlanAsync(
        ToolContext context, KafkaAdmin admin, ConfigResource resource, ConfigChange[] changes,
        CancellationToken cancellation)
    {
        string[] keys = [.. changes.Select(change => change.Name)];
        try
        {
            await admin.Configs.AlterAsync(resource, changes, validateOnly: true, cancellation);
        }
        catch (KafkaException error) when (error.Code is ErrorCode.InvalidConfig or ErrorCode.InvalidRequest
            && ConfigEffects.Suggest(resource.Type, changes.Select(one => (one.Name, one.Value))) is { } question)
        {
            throw new ToolException(error.Message, question, error.Code);
        }
        catch (KafkaException error) when (
            error.Code == ErrorCode.InvalidConfig && resource.Type == ConfigResourceType.BrokerLogger)
        {
            // Only the node knows its loggers.
            var loggers = (await admin.Configs.DescribeAsync([resource], new ConfigDetail(), cancellation))[resource];
            string[] known = loggers.IsOk ? [.. loggers.Value.Select(logger => logger.Name)] : [];
            throw new ToolException(
                error.Message,
                keys.Except(known).Select(key => Hints.Suggest(key, known)).FirstOrDefault(hint => hint is not null)
                ?? $"'kraftsharp configs describe broker-logger {resource.Name} --all' shows the loggers and levels",
                error.Code);
        }

        ChangeFacts facts = new(context, admin, cancellation);
        var current = (await admin.Configs.DescribeAsync([resource], new ConfigDetail(), cancellation))[resource];
        return
        [
            .. ConfigEffects.Of(
                resource, current.IsOk ? current.Value : null, changes,
                resource.Type == ConfigResourceType.Broker ? await facts.NodeAsync(keys) : new()),
            .. resource.Type == ConfigResourceType.Group
                ? GroupEffects.OfConfigs(
                    resource.Name, await facts.GroupsAsync(),
                    hasConfigs: current.IsOk && ConfigEffects.SetOn(resource, current.Value).Any())
                : [],
            .. resource.Type == ConfigResourceType.Topic && keys.Contains("min.insync.replicas")
                && (await admin.Topics.DescribeAsync([resource.Name], cancellation))[resource.Name]
                    is { IsOk: true } topic
                ? TopicEffects.OfMinIsr(
                    resource.Name, topic.Value.Partitions.Min(one => one.Replicas.Count),
                    changes.Select(one => (one.Name, one.Value)))
                : [],
            .. ConfigEffects.Of(await LossAsync(context, resource, changes, cancellation)),
            .. resource.Type == ConfigResourceType.Topic
                ? await OfValidationAsync(
                    context, resource.Name, ConfigEffects.SetOn(resource, current.IsOk ? current.Value : null), changes,
                    cancellation)
                : [],
        ];
    }

    /// <inheritdoc cref="ValidationEffects.OfChangeAsync"/>
    public static Task<Effect[]> OfValidationAsync(
        ToolContext context, string topic, IEnumerable<(string, string?)>? stored, IEnumerable<ConfigChange> changes,
        CancellationToken cancellation) => ValidationEffects.OfChangeAsync(topic, stored, changes, async query =>
        {
            await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout + ValidationTrial.Timeout);
            try
            {
                byte[] question = JsonSerializer.SerializeToUtf8Bytes(query, ActivityJson.Default.ValidationQuery);
                return await side.Cluster.AskAsync(OwnMessages.ValidationTrial, question, cancellation) is { } json
                    ? JsonSerializer.Deserialize(json, ActivityJson.Default.ValidationFindings)!
                    : new(Skipped: "the broker is of another product");
            }
            catch (KafkaException error)
            {
                return new(Skipped: error.Message);
            }
        });
}
