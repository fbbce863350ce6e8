using System.CommandLine;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli;

/// <summary>The commands <c>help</c> and <c>version</c>, which do the same as <c>--help</c> and
/// <c>--version</c>.</summary>
internal static class HelpCommands
{
    public static void AddTo(RootCommand root)
    {
        Argument<string[]> words = ListArgument.Optional("command", "A command, such as: topics create");
        Command help = new("help", "Show the usage of a command") { words };
        help.SetAction(arguments => Show(root, arguments.GetValue(words) ?? [], arguments.InvocationConfiguration));
        Command version = new("version", "Show the version of the CLI");
        version.SetAction(arguments => root.Parse(["--version"]).Invoke(arguments.InvocationConfiguration));
        root.Add(help);
        root.Add(version);
    }

    private static int Show(RootCommand root, string[] words, InvocationConfiguration configuration)
    {
        Command command = root;
        foreach (string word in words.TakeWhile(_ => command.Subcommands.Count > 0))
        {
            Command? next = command.Subcommands.FirstOrDefault(one => one.Name == word || one.Aliases.Contains(word));
            if (next is null)
            {
                string hint = Hints.Suggest(word, command.Subcommands.Select(one => one.Name))
                    ?? "'kraftsharp help' lists the commands, and Kafka's commands take --help";
                configuration.Error.WriteLine($"kraftsharp help: unknown command '{word}'; {hint}");
                return CommandErrors.UsageError;
            }

            command = next;
        }

        HelpPage.Write(command, (ToolConfiguration)configuration);
        return 0;
    }
}
