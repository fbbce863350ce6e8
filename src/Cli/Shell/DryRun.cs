using System.CommandLine;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>The option <c>--dry-run</c>, and the checks that a plan makes in place of the brokers.</summary>
internal static class DryRun
{
    private const string Name = "--dry-run";

    /// <summary>Makes all commands accept the option that change nothing without <c>--execute</c>.</summary>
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

    /// <summary>Fails as a change of the offsets would if the group has members.</summary>
    public static void RequireEmpty(IEnumerable<GroupListing> groups, string id)
    {
        if (groups.Any(group => group.Id == id && group.State is not ("" or "Empty" or "Dead")))
        {
            throw new ToolException(
                $"the offsets of group '{id}' cannot be changed while it has members",
                $"stop them first: 'kraftsharp groups describe {id}' shows them", ErrorCode.NonEmptyGroup);
        }
    }
}
