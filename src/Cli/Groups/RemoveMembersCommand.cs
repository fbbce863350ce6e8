using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Groups;

internal static class RemoveMembersCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> id = new("group") { Description = "Group id" };
        Option<string[]> members = new("--member") { Description = "A member's id; repeatable" };
        Option<string[]> instances = new("--instance")
        {
            Description = "A static member's group.instance.id; repeatable",
        };
        Option<string?> reason = new("--reason") { Description = "Reason to write to the coordinator's server log" };
        Command command = new("remove-members", "Remove members from a classic group")
        {
            id, members, instances, reason,
        };
        id.CompleteWith(Completions.Groups(options));
        command.Run(options, async (context, cancellation) =>
        {
            string group = context.Required(id);
            MemberToRemove[] wanted =
            [
                .. (context.Value(members) ?? []).Select(member => new MemberToRemove(member)),
                .. (context.Value(instances) ?? []).Select(instance => new MemberToRemove("", instance)),
            ];
            if (wanted.Length == 0)
            {
                throw new ArgumentException("no member selected: give --member or --instance");
            }

            await using KafkaAdmin admin = context.Admin();
            ChangeReport changes = new();
            foreach ((MemberToRemove member, Outcome result) in await admin.Groups.RemoveMembersAsync(
                group, wanted, context.Value(reason), cancellation))
            {
                string name = member.InstanceId ?? member.MemberId;
                changes.Add(result, $"removed {name} from group {group}", ("member", name), ("group", group));
            }

            if (changes.Failures(merges: false)
                .Any(one => one.Error is ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound))
            {
                await new ChangeFacts(context, admin, cancellation).ExplainMissAsync(group);
            }

            return context.Finish(changes);
        });
        return command;
    }
}
