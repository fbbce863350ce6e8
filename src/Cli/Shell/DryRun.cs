using System.CommandLine;

namespace KRaftSharp.Cli;

/// <summary>The option <c>--dry-run</c> of the commands that print a plan.</summary>
internal static class DryRun
{
    private const string Name = "--dry-run";

    /// <summary>Adds the option to a command and its subcommands, if they have <c>--execute</c>.</summary>
    public static void AddToPlans(Command command)
    {
        if (command.Options.OfType<Option<bool>>().FirstOrDefault(option => option.Name == "--execute") is { } execute)
        {
            Option<bool> dryRun = new(Name) { Description = "Change nothing, as without --execute" };
            command.Add(dryRun);
            command.Validators.Add(result =>
            {
                if (result.GetValue(dryRun) && result.GetValue(execute))
                {
                    result.AddError($"{Name} and --execute cannot be combined");
                }
            });
        }

        foreach (Command subcommand in command.Subcommands)
        {
            AddToPlans(subcommand);
        }
    }
}
