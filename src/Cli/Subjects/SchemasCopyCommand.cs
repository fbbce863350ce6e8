using System.CommandLine;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Subjects;

/// <summary><c>schemas copy</c>: copies another registry over HTTP.</summary>
internal sealed class SchemasCopyCommand
{
    private const string Hint =
        "check --source, and the credentials in --source-config: basic.auth.user.info=KEY:SECRET";

    // A rate limit can hold a request back for a minute.
    private const string SourceTimeoutMs = "120000";

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show the changes, and make none" };

    private readonly Option<string> _source = new("--source")
    {
        Description = "URL of the registry to copy",
        HelpName = "url",
        Required = true,
    };

    private readonly Option<FileInfo?> _config = new("--source-config")
    {
        Description = "Properties for the source: basic.auth.user.info and ssl.*",
        HelpName = "file",
    };

    // The default is a third of the rate that Confluent Cloud allows to all clients of a registry together.
    private readonly Option<int> _rate = new("--source-rate")
    {
        Description = "Most requests per second to the source",
        HelpName = "count",
        DefaultValueFactory = _ => 25,
    };

    public Command Create() => new("copy", "Copy another registry with the same ids; repeat it for new schemas")
    {
        _source, _config, _rate, _dryRun,
    };

    public async Task RunAsync(ToolContext context, SchemaRegistryClient registry, CancellationToken cancellation)
    {
        CopyFindings found = new(context.Warn);
        RegistryContents source = await ReadSourceAsync(context, found.Skip, cancellation);
        RemoteRegistry target = new(registry, cancellation);
        RegistryCopy copy = new(target, await target.ReadVersionsAsync(), context.Value(_dryRun), found);
        await copy.RunAsync(source);
        Report report = new("subject", "version", "id", "change") { Empty = "no changes" };
        copy.Changes.ForEach(one => report.Add(one.Version is { } version
            ? [one.Subject, version.Version, version.Id, one.Change]
            : [one.Subject, (string?)null, (string?)null, one.Change]));
        context.Screen.Show(report);
        if (!context.Value(_dryRun))
        {
            await new RegistryComparison(source, target, found).RunAsync();
        }

        context.ExitCode = found.IsIncomplete ? CommandErrors.Failed : context.ExitCode;
        context.Warn((context.Value(_dryRun), found.IsIncomplete) switch
        {
            (true, _) => "this was a dry run; nothing was changed",
            (_, false) => $"the registry has the source's {Amounts.Of(source.Versions.Count, "version")}",
            _ => "the copy is incomplete; remove the causes, and run the command again",
        });
    }

    private async Task<RegistryContents> ReadSourceAsync(
        ToolContext context, Action<string, string> skip, CancellationToken cancellation)
    {
        RequestPace pace = context.Value(_rate) is > 0 and int rate
            ? new(rate, TimeProvider.System)
            : throw new ToolException("--source-rate must be at least 1", "give the requests per second, such as 10");

        // The source gets a config of its own, because the credentials for this cluster must not be sent to it.
        Dictionary<string, string> properties = context.Value(_config) is { } file
            ? new(PropertyFile.Parse(PropertyWarnings.Read(file.FullName, context.Warn)))
            : [];
        properties.TryAdd(
            ClientConfig.TimeoutKey,
            context.HasTimeout ? context.Config(warns: false)[ClientConfig.TimeoutKey]! : SourceTimeoutMs);
        properties.TryAdd("bootstrap.servers", context.Servers);
        using SchemaRegistryClient source = RegistryOption.Connect(
            new ClientConfig(context.Arguments, properties, context.Warn), context.Value(_source)!);
        RemoteRegistry remote = new(source, cancellation) { Pace = pace, Skip = skip };
        try
        {
            return await remote.ReadAsync() is { Versions.Count: > 0 } contents
                ? contents
                : throw new ToolException("the source shows no schemas to this user", Hint);
        }
        catch (SchemaRegistryException error)
        {
            throw new ToolException(
                $"cannot read the source: {error.Message}",
                error.IsThrottled ? "run the command later, or with a lower --source-rate" : Hint);
        }
    }
}
