using KRaftSharp.Cli.Cluster;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-features</c>.</summary>
internal sealed class FeaturesTool : KafkaCommand
{
    private const string DryRun = "--dry-run  Only validate the change";
    private const string Unsafe = "--unsafe  Allow the loss of metadata";

    private const string Levels = $"""
        --release-version VERSION  Set all features to the levels of a release
        --feature NAME=LEVEL  Set one feature; repeatable
        --metadata VERSION  Deprecated. Set only metadata.version
        {DryRun}
        """;

    public override string Syntax => $"""
        This tool manages feature flags in Kafka.
        {ControllerSyntax}
        describe  Show the supported and the finalized levels
        --node-id ID  The node to query (default: any)
        upgrade  Raise feature levels
        {Levels}
        downgrade  Lower feature levels
        {Levels}
        {Unsafe}
        disable  Set features to level 0
        --feature NAME  The feature; repeatable
        {DryRun}
        {Unsafe}
        {FeatureLevels.Syntax}
        """;

    public override bool IsArgparse => true;

    protected override async Task RunAsync()
    {
        if (Args.Subcommand is "version-mapping" or "feature-dependencies")
        {
            Print(FeatureLevels.Run(Args));
            return;
        }

        Args.Exclusive("bootstrap-server", "bootstrap-controller");
        Check(
            Args.Has("bootstrap-server", "bootstrap-controller"),
            "You must specify either --bootstrap-controller or --bootstrap-server.");
        await (Args.Subcommand == "describe" ? DescribeAsync(Args.Number<int>("node-id")) : UpdateAsync());
    }

    private async Task DescribeAsync(int? node)
    {
        FailIf(node < 0, $"Invalid node id {node}: must be non-negative.");
        FeatureDescription features = await (node is { } id
            ? Admin.Cluster.DescribeNodeFeaturesAsync(id)
            : Admin.Cluster.DescribeFeaturesAsync());
        foreach ((string name, FeatureRange range) in features.Supported.OrderBy(x => x.Key, StringComparer.Ordinal))
        {
            short level = features.Finalized.GetValueOrDefault(name);
            Print($"Feature: {name,-40}  SupportedMinVersion: {FeatureLevels.LevelName(name, range.MinVersion),-15}  "
                + $"SupportedMaxVersion: {FeatureLevels.LevelName(name, range.MaxVersion),-15}  "
                + $"FinalizedVersionLevel: {FeatureLevels.LevelName(name, level),-15}  "
                + $"Epoch: {(features.Epoch < 0 ? "-" : features.Epoch)}");
        }
    }

    private Dictionary<string, short> ReadLevels()
    {
        if (Args["release-version"] is { } release)
        {
            FailIf(Args.Has("metadata", "feature"), "Can not specify `release-version` with other feature flags.");
            return FeatureLevels.Of(FeatureLevels.Release(release))
                .Where(feature => feature.Level > 0 || Args.Subcommand != "upgrade").ToDictionary();
        }

        string[] levels = [.. Args.All("feature").Select(one => Args.Subcommand == "disable" ? $"{one}=0" : one)];
        return FeatureLevels.ParseAll(Args["metadata"] is { } metadata
            ? [.. levels, $"{FeatureLevels.Metadata}={FeatureLevels.Release(metadata).Level}"]
            : levels);
    }

    private async Task UpdateAsync()
    {
        (string verb, bool isDry) = (Args.Subcommand, Args.Has("dry-run"));
        FeatureUpdateType type = FeaturesCommand.UpdateType(verb == "upgrade", Args.Has("unsafe"));
        FeatureUpdate[] updates = [.. ReadLevels().OrderBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => new FeatureUpdate(one.Key, one.Value, type))];
        FailIf(updates.Length == 0, $"You must specify at least one feature to {verb}");
        FailIf(
            verb == "upgrade" && updates.Any(one => one.Level == 0),
            "The upgradeType flag should be set to SAFE_DOWNGRADE or UNSAFE_DOWNGRADE when the provided "
            + "maxVersionLevel:0 is < 1. Use downgrade or disable.");
        try
        {
            await Admin.Cluster.UpdateFeaturesAsync(updates, isDry);
            Print(updates.Select(one => $"{one.Feature} {(isDry ? "can be" : "was")} {verb}d{Target(one)}."));
        }
        catch (KafkaException error)
        {
            Print(updates.Select(one =>
                $"{(isDry ? "Can" : "Could")} not {verb} {one.Feature}{Target(one)}. {KafkaErrors.Explain(error)}"));
            throw new CommandException($"{updates.Length} out of {updates.Length} operation(s) failed.");
        }

        string Target(FeatureUpdate update) => verb == "disable" ? "" : $" to {update.Level}";
    }
}
