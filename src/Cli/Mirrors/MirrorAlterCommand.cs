using System.CommandLine;
using KRaftSharp.Mirror.Commands;

namespace KRaftSharp.Cli.Mirrors;

/// <summary><c>mirror alter</c>: changes what its options name, and keeps the rest.</summary>
internal static class MirrorAlterCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> name = new("name") { Description = "The name of the mirror" };
        Option<string?> source = new("--source")
        {
            Description = "New addresses of the same source, as comma-separated host:port",
            HelpName = "servers",
        };
        Option<FileInfo?> file = new("--source-config")
        {
            Description = "Client properties to replace all credentials. The file and its keystores are read only now",
            HelpName = "file",
        };
        Option<string?> topics = new("--topics")
        {
            Description = "A regular expression that replaces the choice of topics; '.*' for all",
            HelpName = "regex",
        };
        Option<bool> acls = new("--acls") { Description = "Copy ACLs from now on; '--acls false' ends that" };
        Option<bool> dryRun = MirrorCommands.DryRunOption();
        Option<bool> loss = new("--accept-loss")
        {
            Description = "Accept what the mirror has lost so far, and parts of --topics that match no topic yet",
        };
        Command command = new("alter", "Change the credentials, the addresses or the topics, without a new copy")
        {
            name, source, file, topics, acls, dryRun, loss,
        };
        return command.Run(options, async (context, cancellation) =>
        {
            Usage.RejectIf(
                !Array.Exists<Option>([source, file, topics, acls, loss], context.IsGiven),
                "give --source, --source-config, --topics, --acls or --accept-loss");
            MirrorCommand alter = new(MirrorAction.Alter, context.Required(name))
            {
                Source = context.Value(source),
                Login = context.Value(file) is { } path ? MirrorCommands.ReadLogin(context, path.FullName) : null,
                Topics = context.Value(topics),
                CopiesAcls = context.Value(acls),
                ChangesAcls = context.IsGiven(acls),
                IsDryRun = context.Value(dryRun),
                AcceptsLoss = context.Value(loss),
            };
            return await new MirrorChangeRun(context).RunAsync(alter, Sentence, cancellation);

            string Sentence(ChangedMirror change) => alter.IsDryRun
                ? $"nothing was changed: mirror {change.Mirror} would have {MirrorCommands.Count(change)}"
                : $"altered mirror {change.Mirror}; it has {MirrorCommands.Count(change)}";
        });
    }
}
