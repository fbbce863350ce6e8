using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Storage;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Configuration;
using KRaftSharp.Server.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Cli.Server;

/// <summary><c>server</c>: runs a node until SIGTERM or Ctrl+C.</summary>
internal static class ServerCommand
{
    public const string DefaultData = "data/server";

    public static Command Create()
    {
        ServerConfigOptions config = new();
        Option<DirectoryInfo?> data = new("--data")
        {
            Description = $"Data directory of a single node without --config (default: {DefaultData})",
            HelpName = "DIR",
        };
        Option<LogLevel> level = new("--log-level")
        {
            Description = "Minimum level of log messages",
            DefaultValueFactory = static _ => LogLevel.Information,
        };
        Option<bool> format = new("--format-single-node")
        {
            Description = "With --config, format new directories if this combined node is the only voter",
        };
        Option<bool> check = new("--check")
        {
            Description = "Only check the settings and certificates; this changes no data, and uses no port or network",
        };
        Option<bool> checkValues = new("--check-values")
        {
            Description = "Like --check, but skip certificates, logins and stores, whose files may not exist yet",
        };
        Command command = new("server", "Run a node; without --config, format and run a single node on port 9092")
        {
            data, level, format, check, checkValues,
        };
        config.AddTo(command);
        command.SetAction((arguments, _) => arguments.GetValue(check) || arguments.GetValue(checkValues)
            ? Task.FromResult(Check(arguments, config, arguments.GetValue(data), arguments.GetValue(checkValues)))
            : RunAsync(
                arguments, config, arguments.GetValue(data), arguments.GetValue(level), arguments.GetValue(format)));
        return command;
    }

    /// <summary>Loads the configuration; without a file, that of a single node.</summary>
    public static NodeSetup Load(ParseResult arguments, ServerConfigOptions source, DirectoryInfo? data) =>
        Complete(source.Read(arguments), source.HasFile(arguments), data);

    private static NodeSetup Complete(NodeInput input, bool hasFile, DirectoryInfo? data) =>
        input.Complete(hasFile ? null : data?.FullName ?? input.VolumeDirectory ?? Path.GetFullPath(DefaultData));

    private static int Check(ParseResult arguments, ServerConfigOptions source, DirectoryInfo? data, bool onlyValues)
    {
        EarlyOutput output = new(arguments.InvocationConfiguration.Error, TimeProvider.System);
        try
        {
            NodeSetup setup =
                Complete(source.ReadForCheck(arguments, output.WarnOfFile), source.HasFile(arguments), data);
            setup.Warnings.ToList().ForEach(output.Warn);
            if (onlyValues)
            {
                ServerCheck.WarnOfValues(setup.Config, output.Warn);
            }
            else
            {
                ServerCheck.Run(setup.Config, output.Warn);
                NewDataCheck.Run(new DiskStorage(), setup.Config);
            }

            foreach (string key in setup.Config.UnknownKeys)
            {
                if (SimilarNames.Of(key, BrokerConfigs.All.All.Concat(OwnConfigs.All.All).Select(one => one.Name))
                    is [var similar, ..] && similar != key)
                {
                    output.Warn($"configuration {key}: did you mean {similar}?");
                }
            }

            output.Write();
            arguments.InvocationConfiguration.Output.WriteLine(
                $"the {(onlyValues ? "values" : "settings")} of node {setup.Config.NodeId} are valid");
            return 0;
        }
        catch (Exception error) when (error is NodeConfigException or FormatException)
        {
            output.Write(error.Message);
            return 1;
        }
    }

    private static async Task<int> RunAsync(
        ParseResult arguments, ServerConfigOptions source, DirectoryInfo? data, LogLevel level, bool formatSingleNode)
    {
        NodeConfig config;
        NodeInput input = source.NewInput();
        EarlyOutput output = new(Console.Error, TimeProvider.System, Journal.Reads(2));
        try
        {
            bool hasFile = source.HasFile(arguments);
            NodeSetup setup = Complete(source.ReadInto(input, arguments, output.WarnOfFile), hasFile, data);
            config = setup.Config;
            output.Format = config.GetString(OwnConfigs.LoggingFormat);
            List<string> warnings = [.. setup.Warnings];
            if (data is not null && !config.LogDirectories.Contains(data.FullName))
            {
                warnings.Add("--data has no effect with --config, log.dirs or log.dir; the data is in "
                    + string.Join(',', config.LogDirectories));
            }

            string? clusterId =
                Environment.GetEnvironmentVariable("CLUSTER_ID")?.Trim() is { Length: > 0 } id ? id : null;
            if (setup.FormatsItself
                ?? (!hasFile || clusterId is not null || (formatSingleNode && FirstStart.IsSingleNode(config))))
            {
                clusterId = FirstStart.FormatIfNew(new DiskStorage(), setup, clusterId);
            }

            if (setup.NewClusterId is { } unused && unused != clusterId)
            {
                warnings.Add($"The cluster id {unused} has no effect: CLUSTER_ID or the formatted directories decide.");
            }

            warnings.ForEach(output.Warn);
            output.Write();
        }
        catch (Exception error) when (error is NodeConfigException or StorageException or FormatException)
        {
            output.Format ??= input.LoggingFormat;
            output.Write(error.Message);
            return 1;
        }

        return await ServerRun.RunAsync(
            config, level, usesBothLoopbacks: !source.HasFile(arguments), ToolStores.Factory, source.PathOf(arguments),
            onDeleted => Complete(source.ReadAgain(arguments, onDeleted), source.HasFile(arguments), data).Config);
    }
}
