using System.CommandLine;

namespace KRaftSharp.Cli.Groups;

/// <summary><c>groups</c>: groups of every type and their offsets.</summary>
internal static class GroupsCommand
{
    public static Command Create(ClusterOptions options)
    {
        Command groups = new("groups", "Manage groups of every type: members, lag and offsets")
        {
            GroupsListCommand.Create(options),
            GroupsDescribeCommand.Create(options),
            GroupsWaitCommand.Create(options),
            ResetOffsetsCommand.Create(options),
            GroupsDeleteCommand.Create(options),
            DeleteOffsetsCommand.Create(options),
            RemoveMembersCommand.Create(options),
        };
        options.AddTo(groups);
        return groups;
    }
}
