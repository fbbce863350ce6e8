using System.CommandLine;
using KRaftSharp.Server.Mirroring.Commands;
using KRaftSharp.Server.Operations;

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
            Description = "Client properties that replace the whole login. The file and its stores are read only now",
            HelpName = "file",
        };
        Option<string?> topics = new("--topics")
        {
            Description = "A regular expression that replaces the choice of topics; '.*' for all",
            HelpName = "regex",
        };
        Option<bool> acls = new("--acls") { Description = "Copy ACLs from now on; '--acls false' ends that" };
        Command command = new("alter", "Change the login, the addresses or the topics, without a new copy")
        {
            name, source, file, topics, acls,
        };
        return command.Run(options, async (context, cancellation) =>
        {
            Usage.RejectIf(
                !Array.Exists<Option>([source, file, topics, acls], context.IsGiven),
                "give --source, --source-config, --topics or --acls");
            MirrorCommand alter = new(MirrorAction.Alter, context.Required(name))
            {
                Source = context.Value(source),
                Login = context.Value(file) is { } path ? MirrorCommands.ReadLogin(context, path.FullName) : null,
                Topics = context.Value(topics),
                CopiesAcls = context.Value(acls),
                ChangesAcls = context.IsGiven(acls),
            };
            await using MirrorCalls calls = new(context);
            ChangedMirror change = (await calls.RunAsync(alter, cancellation)).Change!;
            return MirrorCommands.Print(
                context, change, $"altered mirror {change.Mirror}; it has {Amounts.Of(change.Topics.Count, "topic")}");
        });
    }
}
