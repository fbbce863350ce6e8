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

    public Command Create() =>
        new("copy", "Copy another registry with the same ids; repeat it for new schemas") { _source, _config, _dryRun };

    public async Task RunAsync(ToolContext context, SchemaRegistryClient registry, CancellationToken cancellation)
    {
        RegistryContents source = await ReadSourceAsync(context, Skip, cancellation);
        RemoteRegistry target = new(registry, cancellation);
        RegistryCopy copy = new(target, await target.ReadAsync(skip: null), context.Value(_dryRun), Skip);
        await copy.RunAsync(source);
        Report report = new("subject", "version", "id", "change") { Empty = "no changes" };
        copy.Changes.ForEach(one => report.Add(one.Version is { } version
            ? [one.Subject, version.Version, version.Id, one.Change]
            : [one.Subject, (string?)null, (string?)null, one.Change]));
        context.Screen.Show(report);
        context.Warn((context.Value(_dryRun), context.ExitCode) switch
        {
            (true, _) => "this was a dry run; nothing was changed",
            (_, 0) => $"the registry has the source's {Amounts.Of(source.Versions.Count, "version")}",
            _ => "the copy is incomplete; remove the causes, and run the command again",
        });

        void Skip(string subject, string cause)
        {
            context.Warn($"left out: {(subject.Length > 0 ? $"subject {subject}: " : "")}{cause}");
            context.ExitCode = CommandErrors.Failed;
        }
    }

    private async Task<RegistryContents> ReadSourceAsync(
        ToolContext context, Action<string, string> skip, CancellationToken cancellation)
    {
        // The login of this cluster must not go to the source.
        Dictionary<string, string> properties = context.Value(_config) is { } file
            ? new(PropertyFile.Parse(PropertyWarnings.Read(file.FullName, context.Warn)))
            : [];
        properties.TryAdd(ClientConfig.TimeoutKey, context.Config(warns: false)[ClientConfig.TimeoutKey]!);
        properties.TryAdd("bootstrap.servers", context.Servers);
        using SchemaRegistryClient source = RegistryOption.Connect(
            new ClientConfig(context.Arguments, properties, context.Warn), context.Value(_source)!);
        try
        {
            return await new RemoteRegistry(source, cancellation).ReadAsync(skip) is { Versions.Count: > 0 } contents
                ? contents
                : throw new ToolException("the source shows no schemas to this user", Hint);
        }
        catch (SchemaRegistryException error)
        {
            throw new ToolException($"cannot read the source: {error.Message}", Hint);
        }
    }
}
