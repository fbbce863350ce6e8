using System.Globalization;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The offline subcommands that <c>kafka-features</c> and <c>kafka-storage</c> share.</summary>
internal static class FeatureLevels
{
    public const string Metadata = MetadataVersion.FeatureName;

    public const string Syntax = """
        version-mapping  Print the feature levels of a release
        --release-version,-r VERSION  The release (default: the latest)
        feature-dependencies  Print the dependencies of feature levels
        --feature,-f NAME=LEVEL  Required. A feature level; repeatable
        """;

    private static readonly string[] PrintOrder =
    [
        KnownFeatures.KRaftVersion, KnownFeatures.TransactionVersion, KnownFeatures.GroupVersion,
        KnownFeatures.ElrVersion, KnownFeatures.ShareVersion, KnownFeatures.StreamsVersion,
    ];

    public static IEnumerable<string> Run(KafkaArguments args) => args.Subcommand == "version-mapping"
        ? Of(Release(args["release-version"])).Select(one => Show(one.Name, one.Level, args["release-version"]))
        : args.All("feature").Select(Parse).Select(feature => Dependencies(feature.Name, feature.Level));

    public static MetadataVersion Release(string? text) => text?.Split('.') switch
    {
        null => MetadataVersion.LatestProduction,
        [var major, var minor, ..] when MetadataVersion.TryParse($"{major}.{minor}", out var version) => version,
        _ => throw new CommandException($"Unknown metadata.version '{text}'. Supported metadata.version are: "
            + Enumerable.Range(0, MetadataVersion.LatestProduction.Level + 1)
                .Select(level => new MetadataVersion((short)level)).Where(one => one.IsKnown).Joined(", ")),
    };

    public static IEnumerable<(string Name, short Level)> Of(MetadataVersion release) =>
        PrintOrder.Select(name => (name, Find(name).DefaultAt(release))).Prepend((Metadata, release.Level));

    public static string LevelName(string feature, short level) => feature switch
    {
        Metadata => new MetadataVersion(level) is { IsKnown: true } version ? version.Name : $"UNKNOWN {level}",
        _ => $"{level}",
    };

    public static Dictionary<string, short> ParseAll(string[] texts)
    {
        texts.Select(text => Parse(text).Name).RejectDuplicates("Feature was specified more than once");
        return texts.Select(Parse).ToDictionary();
    }

    private static (string Name, short Level) Parse(string text) =>
        text.Split('=', 2, StringSplitOptions.TrimEntries) switch
        {
            [var name, var number] when short.TryParse(number, CultureInfo.InvariantCulture, out short level) =>
                (name, level),
            [_, var number] => throw new CommandException(
                $"Can't parse feature=level string {text}: unable to parse {number} as a short."),
            _ => throw new CommandException($"Can't parse feature=level string {text}: equals sign not found. "
                + "Expected format: 'feature=version' (e.g. 'group.version=1')"),
        };

    private static FeatureDefinition Find(string name) => KnownFeatures.TryGet(name, out FeatureDefinition? feature)
        ? feature
        : throw new CommandException($"Unknown feature: {name}");

    private static string Show(string name, short level, string? release = null) =>
        name == Metadata ? $"{name}={level} ({release ?? LevelName(name, level)})" : $"{name}={level}";

    private static string Dependencies(string name, short level)
    {
        CommandException.ThrowIf(!Find(name).Supported.Contains(level), name == Metadata
            ? $"Unknown metadata.version {level}"
            : $"Feature level {level} is not supported for feature {name}");
        return Find(name).Requires.TryGetValue(level, out MetadataVersion needed)
            ? $"{name}={level} requires:\n    {Show(Metadata, needed.Level)}"
            : $"{Show(name, level)} has no dependencies.";
    }
}
