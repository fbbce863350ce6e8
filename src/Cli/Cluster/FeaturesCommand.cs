using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Cluster;

/// <summary><c>features</c>: shows and changes the finalized feature levels.</summary>
internal static class FeaturesCommand
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("features", "Manage feature levels, such as metadata.version")
        {
            Describe(options), Change(options, isUpgrade: true), Change(options, isUpgrade: false),
        });

    public static FeatureUpdateType UpdateType(bool isUpgrade, bool isUnsafe)
    {
        FeatureUpdateType downgrade = isUnsafe ? FeatureUpdateType.UnsafeDowngrade : FeatureUpdateType.SafeDowngrade;
        return isUpgrade ? FeatureUpdateType.Upgrade : downgrade;
    }

    private static Command Describe(ClusterOptions options)
    {
        Command describe = new("describe", "Show the finalized and the supported levels");
        return describe.Run(options, async (context, admin, cancellation) =>
        {
            FeatureDescription features = await admin.Cluster.DescribeFeaturesAsync(cancellation);
            Report report = new("feature", "level", "lowest supported", "highest supported", "epoch");
            foreach (string name in features.Supported.Keys.Union(features.Finalized.Keys).Order(
                StringComparer.Ordinal))
            {
                FeatureRange? range = features.Supported.TryGetValue(name, out FeatureRange known) ? known : null;
                report.Add(
                    name, features.Finalized.GetValueOrDefault(name),
                    range is null ? Cell.None : range.Value.MinVersion,
                    range is null ? Cell.None : range.Value.MaxVersion, Cell.Known(features.Epoch));
            }

            context.Screen.Show(report);
        });
    }

    private static Command Change(ClusterOptions options, bool isUpgrade)
    {
        Argument<string[]> levels = ListArgument.Required(
            "feature=level", "The new level, such as metadata.version=30; level 0 disables a feature");
        Option<bool> isUnsafe = new("--unsafe") { Description = "Allow a downgrade that can lose metadata" };
        Option<bool> dryRun = new("--dry-run") { Description = "Validate without applying changes" };
        Command change = isUpgrade
            ? new("upgrade", "Upgrade features") { levels, dryRun }
            : new("downgrade", "Downgrade features") { levels, isUnsafe, dryRun };
        return change.Run(options, async (context, cancellation) =>
        {
            FeatureUpdateType type = UpdateType(isUpgrade, context.Value(isUnsafe));
            FeatureUpdate[] updates = [.. KeyValueOption.Parse(context.Required(levels)).Select(
                pair => new FeatureUpdate(pair.Key, ParseLevel(pair), type))];
            await using KafkaAdmin admin = context.Admin();
            FeatureDescription before = await admin.Cluster.DescribeFeaturesAsync(cancellation);
            await admin.Cluster.UpdateFeaturesAsync(updates, context.Value(dryRun), cancellation);
            ChangeReport changes = Confirmation.Tell(context, updates
                .Where(one => before.Finalized.GetValueOrDefault(one.Feature) == one.Level)
                .Select(one => Effect.Notice($"Nothing to change: {one.Feature} is already at level {one.Level}.")));
            foreach (FeatureUpdate update in updates)
            {
                changes.Done(
                    $"{update.Feature} {(context.Value(dryRun) ? "could be" : "is")} at level {update.Level}",
                    ("feature", update.Feature), ("level", update.Level));
            }

            return context.Finish(changes);
        });
    }

    private static short ParseLevel((string Feature, string Level) pair) =>
        short.TryParse(pair.Level, NumberStyles.None, CultureInfo.InvariantCulture, out short level)
            ? level
            : throw new ArgumentException($"the level of {pair.Feature} must be a number, not '{pair.Level}'");
}
