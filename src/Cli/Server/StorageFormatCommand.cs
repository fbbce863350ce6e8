using System.CommandLine;
using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Configuration;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage format</c>: writes meta.properties and the bootstrap metadata.</summary>
internal static class StorageFormatCommand
{
    public static Command Create()
    {
        ServerConfigOptions config = new();
        Option<string> clusterId = new("--cluster-id", "-t")
        {
            Description = "The id of the cluster, the same on all its nodes",
            HelpName = "ID",
            Required = true,
        };
        Option<string> release = new("--release-version", "-r")
        {
            Description = "Initial metadata.version",
            DefaultValueFactory = static _ => MetadataVersion.LatestProduction.Name,
        };
        Option<string[]> features = new("--feature", "-f")
        {
            Description = "Initial level of a feature; repeatable",
            HelpName = "NAME=LEVEL",
            DefaultValueFactory = static _ => [],
        };
        Option<bool> ignoreFormatted = new("--ignore-formatted", "-g")
        {
            Description = "Skip formatted directories instead of failing",
        };
        Option<bool> standalone = new("--standalone", "-s")
        {
            Description = "Create a dynamic quorum with this controller as its only voter",
        };
        Option<bool> noInitial = new("--no-initial-controllers", "-N")
        {
            Description = "Format without initial voters, to join an existing dynamic quorum",
        };
        Option<string?> initial = new("--initial-controllers", "-I")
        {
            Description = "Initial voters of a dynamic quorum; use the same list on all of them",
            HelpName = "ID@HOST:PORT:DIRECTORY,...",
        };
        Option<string[]> scram = ScramOption();
        Command command = new("format", "Format the directories of a node")
        {
            clusterId, release, features, ignoreFormatted, standalone, noInitial, initial, scram,
        };
        config.AddTo(command);
        command.Validators.Add(result =>
        {
            int flags = (result.GetValue(standalone) ? 1 : 0) + (result.GetValue(noInitial) ? 1 : 0)
                + (result.GetValue(initial) is null ? 0 : 1);
            if (flags > 1)
            {
                result.AddError(
                    "only one of --standalone, --no-initial-controllers and --initial-controllers is allowed");
            }
        });
        return command.WithAction(arguments => Run(
            arguments, config, arguments.GetValue(clusterId)!.Trim(), arguments.GetValue(ignoreFormatted),
            () =>
            {
                (IReadOnlyList<VersionedRecord> bootstrap, short? kraftVersion) = BootstrapOf(
                    arguments.GetValue(release)!, arguments.GetValue(features)!, arguments.GetValue(scram)!);
                return new StorageFormat(arguments.GetValue(clusterId)!.Trim(), bootstrap)
                {
                    IsStandalone = arguments.GetValue(standalone),
                    HasNoInitialControllers = arguments.GetValue(noInitial),
                    InitialControllers = arguments.GetValue(initial) is { } text ? DynamicVoter.ParseList(text) : null,
                    KRaftVersion = kraftVersion,
                };
            }));
    }

    private static Option<string[]> ScramOption() => new("--add-scram", "-S")
    {
        Description = "Initial SCRAM user; repeatable. Give every controller the same users",
        HelpName = "SCRAM-SHA-512=[name=NAME,password=PASSWORD]",
        DefaultValueFactory = static _ => [],
    };

    private static Task<int> Run(
        ParseResult arguments, ServerConfigOptions source, string clusterId, bool ignoreFormatted,
        Func<StorageFormat> format)
    {
        if (clusterId.Length == 0)
        {
            throw new NodeConfigException("The cluster id is empty. 'kraftsharp storage random-uuid' prints one.");
        }

        NodeSetup setup = source.Read(arguments).Complete(defaultData: null);
        NodeConfig config = setup.Config;
        DiskStorage storage = new();
        if (!ignoreFormatted && config.LogDirectories.Append(config.MetadataDirectory)
            .FirstOrDefault(directory => MetaProperties.Read(storage, directory) is not null) is { } formatted)
        {
            throw new NodeConfigException($"{formatted} is already formatted; --ignore-formatted skips it");
        }

        NewDataCheck.Run(storage, config);
        foreach (string directory in StorageFormatter.Format(storage, config, setup.Complete(format())))
        {
            Console.WriteLine($"Formatted {directory} for node {config.NodeId} of cluster {clusterId}");
        }

        return Task.FromResult(0);
    }

    private static (IReadOnlyList<VersionedRecord> Records, short? KRaftVersion) BootstrapOf(
        string release, string[] features, string[] users)
    {
        if (!MetadataVersion.TryParse(release, out MetadataVersion version))
        {
            throw new NodeConfigException($"--release-version {release}: no such version (the latest is "
                + $"{MetadataVersion.LatestProduction})");
        }

        if (users.Length > 0 && version.Level < ScramArgument.MinMetadataLevel)
        {
            throw new NodeConfigException("--add-scram needs --release-version 3.5-IV2 or later");
        }

        Dictionary<string, short> levels = new(StringComparer.Ordinal);
        foreach (string feature in features)
        {
            if (feature.Split('=') is not [var name, var text]
                || !short.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out short level)
                || !KnownFeatures.TryGet(name, out FeatureDefinition? known) || !known.Supported.Contains(level))
            {
                throw new NodeConfigException($"--feature {feature}: expected NAME=LEVEL of a supported feature");
            }

            levels[name] = level;
        }

        return ([.. Bootstrap.ForVersion(version, levels), .. users.Select(ScramArgument.Parse)],
            levels.TryGetValue(KnownFeatures.KRaftVersion, out short chosen) ? chosen : null);
    }
}
