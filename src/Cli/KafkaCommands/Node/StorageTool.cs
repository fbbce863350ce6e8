using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Server;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-storage</c>.</summary>
internal sealed class StorageTool : KafkaCommand
{
    private readonly DiskStorage _storage = new();

    public override string Syntax => $"""
        The Kafka storage tool.
        info  Show the log directories of a node
        --config,-c FILE  Required. server.properties
        format  Format the log directories of a node
        --config,-c FILE  Required. server.properties
        --cluster-id,-t ID  Required. The id of the cluster
        --add-scram,-S CREDENTIAL  A first user, such as SCRAM-SHA-256=[name=alice,password=secret]; repeatable
        --ignore-formatted,-g  Skip formatted directories instead of failing
        --release-version,-r VERSION  The release that sets the feature levels (default: the latest)
        --feature,-f NAME=LEVEL  The level of one feature; repeatable
        --standalone,-s  Create a dynamic quorum with this controller as its only voter
        --no-initial-controllers,-N  Join an existing dynamic quorum
        --initial-controllers,-I VOTERS  The first voters of a dynamic quorum, as id@host:port:directory
        {FeatureLevels.Syntax}
        random-uuid  Print a random id
        """;

    public override bool IsArgparse => true;

    // @FILE stands for the lines of the file. This keeps passwords out of the process list.
    protected override IEnumerable<string> Expand(string argument) => argument.StartsWith('@')
        ? TextFile.Read(argument[1..]).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
        : [argument];

    protected override Task RunAsync()
    {
        Args.Exclusive("standalone", "no-initial-controllers", "initial-controllers");
        if (Args["config"] is not { } file)
        {
            Print(Args.Subcommand == "random-uuid" ? [$"{StorageRandomUuidCommand.Next()}"] : FeatureLevels.Run(Args));
            return Task.CompletedTask;
        }

        // Loaded like the server's configuration, so that both find the same directories.
        (ServerConfigOptions source, RootCommand parser) = (new(), []);
        source.AddTo(parser);
        NodeConfig config = source.Load(parser.Parse(["--config", Path.GetFullPath(file)]));
        string[] directories =
            [.. config.LogDirectories.Union([config.MetadataDirectory]).Order(StringComparer.Ordinal)];
        if (Args.Subcommand == "info")
        {
            Describe(directories);
        }
        else
        {
            Format(config, directories, Args["cluster-id"]!);
        }

        return Task.CompletedTask;
    }

    // Kafka's tool also prints the SCRAM credentials in this line. They are left out here, because the output can end
    // up in a log.
    private static string Summary(StorageFormat format, MetadataVersion release)
    {
        string records = format.Bootstrap.Select(one => one.Record).OfType<FeatureLevelRecord>()
            .OrderBy(one => one.Name == FeatureLevels.Metadata ? "" : one.Name, StringComparer.Ordinal)
            .Select(one => $"ApiMessageAndVersion(FeatureLevelRecord(name='{one.Name}', "
                + $"featureLevel={one.FeatureLevel}) at version 0)").Joined(", ");
        return $"Bootstrap metadata: BootstrapMetadata(records=[{records}], metadataVersionLevel={release.Level}, "
            + "source=format command)";
    }

    private void Describe(string[] directories)
    {
        MetaProperties? first = null;
        List<string> errors = [];
        foreach (string directory in directories)
        {
            MetaProperties? found = MetaProperties.Read(_storage, directory);
            first ??= found;
            string? error = found switch
            {
                _ when File.Exists(directory) => $"{directory} is not a directory",
                _ when !Directory.Exists(directory) => $"{directory} does not exist",
                null => $"{directory} is not formatted.",
                _ when found.ClusterId != first!.ClusterId => "Mismatched cluster IDs between storage directories.",
                _ when found.NodeId != first.NodeId => "Mismatched node IDs between storage directories.",
                _ => null,
            };
            errors.AddRange(error is null ? [] : [error]);
        }

        PrintList("log directory", "log directories", [.. directories.Where(Directory.Exists)]);
        if (first is not null)
        {
            Print($"Found metadata: {{cluster.id={first.ClusterId}, "
                + (first.DirectoryId.IsZero ? "" : $"directory.id={first.DirectoryId}, ")
                + $"node.id={first.NodeId}, version=1}}\n");
        }

        PrintList("problem", "problems", errors);
        ExitCode = errors.Count == 0 ? 0 : 1;
    }

    private void PrintList(string singular, string plural, List<string> items) =>
        PrintIf(items.Count > 0, $"Found {(items.Count == 1 ? singular : plural)}:\n  {items.Joined("\n  ")}\n");

    private MetadataVersion ReadRelease(Dictionary<string, short> levels)
    {
        bool hasLevel = levels.TryGetValue(FeatureLevels.Metadata, out short metadata);
        FailIf(
            hasLevel && Args.Has("release-version"),
            "Use --release-version instead of --feature metadata.version=X to avoid ambiguity.");
        MetadataVersion release = hasLevel ? new(metadata) : FeatureLevels.Release(Args["release-version"]);
        foreach ((string name, short level) in levels)
        {
            FailIf(
                !KnownFeatures.TryGet(name, out FeatureDefinition? feature),
                $"Unsupported feature: {name}. Supported features are: "
                + KnownFeatures.All.Select(one => one.Name).Joined(", "));
            FailIf(!feature!.Supported.Contains(level), $"No feature:{name} with feature level {level}");
            FailIf(
                feature.Requires.TryGetValue(level, out MetadataVersion needed) && release < needed,
                $"{name} could not be set to {level} because it depends on metadata.version level {needed.Level}");
        }

        FailIf(
            Args.Has("add-scram") && release.Level < ScramArgument.MinMetadataLevel,
            "SCRAM is only supported in metadata.version 3.5-IV2 or later.");
        return release;
    }

    private void Format(NodeConfig config, string[] directories, string clusterId)
    {
        Dictionary<string, short> levels = FeatureLevels.ParseAll(Args.All("feature"));
        MetadataVersion release = ReadRelease(levels);
        StorageFormat format = new(
            clusterId, [.. Bootstrap.ForVersion(release, levels), .. Args.All("add-scram").Select(ScramArgument.Parse)])
        {
            IsStandalone = Args.Has("standalone"),
            HasNoInitialControllers = Args.Has("no-initial-controllers"),
            InitialControllers = Args["initial-controllers"] is { } voters ? DynamicVoter.ParseList(voters) : null,
            KRaftVersion = levels.TryGetValue(KnownFeatures.KRaftVersion, out short level) ? level : null,
        };
        format.Check(config);
        NewDataCheck.Run(_storage, config);
        if (clusterId.Length == 0 || clusterId != clusterId.Trim())
        {
            // Kafka accepts such an id, so this is only a warning. It mostly comes from an unset variable or a Windows
            // line end.
            Warn("Warning: the cluster id is empty, or starts or ends with white space.");
        }

        foreach (string directory in directories)
        {
            if (MetaProperties.Read(_storage, directory) is { } found)
            {
                FailIf(
                    found.ClusterId != clusterId,
                    $"Invalid cluster.id in: {directory}/meta.properties. Expected {clusterId}, but read "
                    + found.ClusterId);
                FailIf(
                    found.NodeId != config.NodeId,
                    $"Stored node id {found.NodeId} doesn't match previous node id {config.NodeId} in "
                    + $"{directory}/meta.properties. If you moved your data, make sure that node.id matches.");
                FailIf(
                    !Args.Has("ignore-formatted"),
                    $"Log directory {directory} is already formatted. Use --ignore-formatted to ignore this directory "
                    + "and format the others.");
            }
        }

        bool isVoter = format.IsStandalone || format.InitialControllers?.Any(one => one.Id == config.NodeId) == true;
        string otherKind = format.InitialControllers is null ? "metadata" : "dynamic metadata";
        string metadataKind = isVoter ? "dynamic metadata voter" : otherKind;
        IReadOnlyList<string> formatted = StorageFormatter.Format(_storage, config, format);
        PrintIf(formatted.Count > 0, Summary(format, release));
        Print(formatted.Select(directory =>
                $"Formatting {(directory == config.MetadataDirectory ? metadataKind : "data")} directory {directory} "
                + $"with metadata.version {release}.")
            .DefaultIfEmpty("All of the log directories are already formatted."));
    }
}
