using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Cli.Output;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage strays</c>: lists, restores and deletes stray logs.</summary>
internal sealed class StorageStraysCommand
{
    private readonly Argument<string[]> _names = ListArgument.Optional(
        "log", "A topic, TOPIC-PARTITION, or the name or path of a stray log's directory");

    private readonly Option<bool> _all = new("--all") { Description = "Select all stray logs" };

    private readonly Option<OutputFormat> _format = new("--output")
    {
        Description = "text, or json for other programs",
        HelpName = "text|json",
    };

    private readonly Option<string?> _topic = new("--topic") { Description = "Restore into this topic instead" };

    private readonly Option<bool> _replace = new("--replace")
    {
        Description = "Set the partition's current log aside if it has records",
    };

    private readonly Option<bool> _execute = new("--execute") { Description = "Delete (default: show the plan)" };

    public static Command Create() => new StorageStraysCommand().Build();

    private Command Build() => new("strays", "Manage the logs that the metadata does not assign to this node")
    {
        new Command("list", "List the stray logs") { _format }.WithAction(List),
        new Command("restore", "Copy stray logs into their partitions: create the topic, stop the node, then restore")
        {
            _names, _all, _topic, _replace,
        }.WithAction(RestoreAsync),
        new Command("delete", "Delete stray logs permanently")
        {
            _names, _all, _execute,
        }.WithAction(Delete),
    };

    private Task<int> List(ParseResult arguments, NodeConfig config)
    {
        Report report = new("topic", "partition", "topic id", "log start", "size", "path") { Empty = "no stray logs" };
        Find(config).ForEach(log => report.Add(
            log.Partition.Topic, log.Partition.Partition, log.TopicId, log.LogStartOffset, Cell.Bytes(log.SizeBytes),
            log.Path));
        new Screen((ToolConfiguration)arguments.InvocationConfiguration, arguments.GetValue(_format)).Show(report);
        return Task.FromResult(0);
    }

    private async Task<int> RestoreAsync(ParseResult arguments, NodeConfig config)
    {
        InvocationConfiguration console = arguments.InvocationConfiguration;
        DiskStorage disk = new();
        using NodeStorage storage = NodeStorage.Lock(disk, config);
        StrayRestorer restorer = new(
            disk, storage.LogDirectories, TimeProvider.System, new Prng((ulong)Random.Shared.NextInt64()));
        int code = 0;
        foreach (IGrouping<TopicPartition, StrayLog> target in Select(arguments, config).GroupBy(log =>
            new TopicPartition(arguments.GetValue(_topic) ?? log.Partition.Topic, log.Partition.Partition)))
        {
            try
            {
                StrayLog log = target.ToList() is [var only] ? only : throw new InvalidOperationException(
                    $"{target.Key} has several stray logs. Name one: {string.Join(", ", target.Select(x => x.Path))}");
                RestoreResult result = await restorer.RestoreAsync(log, target.Key, arguments.GetValue(_replace));
                await console.Output.WriteLineAsync(Describe(log, result));
            }
            catch (InvalidOperationException error)
            {
                await console.Error.WriteLineAsync($"kraftsharp storage strays restore: {error.Message}");
                code = 1;
            }
        }

        if (code == 0)
        {
            await console.Output.WriteLineAsync("Restore the other replicas too, start the node and check the records. "
                + "The stray logs stay until 'kraftsharp storage strays delete'.");
        }

        return code;
    }

    private static string Describe(StrayLog log, RestoreResult result) =>
        $"Restored {result.Path} from {log.Name}: log start {result.LogStartOffset}, log end {result.LogEndOffset}."
        + (result.SkippedBytes > 0 ? $" Skipped {result.SkippedBytes} bytes that are not valid batches." : "")
        + (result.IsAssigned ? "" : $" The start sets it aside again unless the metadata has topic id {log.TopicId}; "
            + "in that case create the topic, stop the node and restore again.");

    // No lock: a running node does not use its stray logs.
    private Task<int> Delete(ParseResult arguments, NodeConfig config)
    {
        DiskStorage disk = new();
        bool executes = arguments.GetValue(_execute);
        foreach (StrayLog log in Select(arguments, config))
        {
            if (executes)
            {
                disk.DeleteDirectory(log.Path);
            }

            arguments.InvocationConfiguration.Output.WriteLine(
                $"{(executes ? "Deleted" : "--execute would delete")} {log.Path} ({Amounts.Bytes(log.SizeBytes)})");
        }

        return Task.FromResult(0);
    }

    private List<StrayLog> Select(ParseResult arguments, NodeConfig config)
    {
        string[] names = arguments.GetValue(_names) ?? [];
        if (arguments.GetValue(_all) == (names.Length > 0))
        {
            throw new NodeConfigException("give either the names of stray logs or --all");
        }

        List<StrayLog> all = Find(config);
        return names.Length == 0 ? all : [.. names.SelectMany(name => Match(all, name)).Distinct()];
    }

    private static List<StrayLog> Match(List<StrayLog> all, string name)
    {
        string? path = name.Length == 0 ? null : Path.TrimEndingDirectorySeparator(Path.GetFullPath(name));
        List<StrayLog> found = all.FindAll(log => name == log.Partition.Topic || name == log.Partition.ToString()
            || name == log.Name || path == Path.GetFullPath(log.Path));
        return found.DistinctBy(static log => log.Partition.Topic).Count() switch
        {
            0 => throw new NodeConfigException($"no stray log matches '{name}'; see 'kraftsharp storage strays list'"),
            1 => found,
            _ => throw new NodeConfigException($"'{name}' is both a topic and a partition; name the directories"),
        };
    }

    private static List<StrayLog> Find(NodeConfig config)
    {
        DiskStorage disk = new();
        return [.. config.LogDirectories.SelectMany(path => StrayLog.List(disk, path.TrimEnd('/'))).Distinct()];
    }
}
