using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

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
    public static async Task<DataLoss?> LossAsync(
        ToolContext context, ConfigResource resource, ConfigChange[] changes, CancellationToken cancellation)
    {
        await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
        return await RetentionChange.EstimateAsync(
            new StoredRecords(side, cancellation), resource, changes, DateTimeOffset.UtcNow);
    }

    /// <summary>Validates the changes and warns of the records that they delete. Applies them, except in a dry run.
    /// </summary>
    public static async Task AlterAsync(
        ToolContext context, KafkaAdmin admin, ConfigResource resource, ConfigChange[] changes,
        Confirmation confirmation, bool isDryRun, CancellationToken cancellation)
    {
        await admin.Configs.AlterAsync(resource, changes, validateOnly: true, cancellation);
        PrintInWords(context, changes);
        if (await LossAsync(context, resource, changes, cancellation) is { } loss)
        {
            await confirmation.WarnAsync(context, loss.Sentences, !isDryRun && loss.Records != 0, cancellation);
        }

        if (!isDryRun)
        {
            await admin.Configs.AlterAsync(resource, changes, validateOnly: false, cancellation);
        }
    }
}
