using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Groups;

internal static class GroupsDeleteCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> ids = new("group") { Description = "Group ids", Arity = ArgumentArity.OneOrMore };
        Confirmation confirmation = new();
        Command command = new("delete", "Delete empty groups and their offsets") { ids, confirmation.Yes };
        ids.CompleteWith(Completions.Groups(options));
        return command.Run(options, async (context, admin, cancellation) =>
        {
            string[] wanted = context.Required(ids);
            ChangeReport changes = await confirmation.ReviewAsync(
                context, Confirmation.IsWatched(context) ? await EffectsAsync(admin, wanted, cancellation) : [],
                isDryRun: false, cancellation);
            string[]? known = null;
            foreach ((string id, Outcome result) in await admin.Groups.DeleteAsync(wanted, cancellation))
            {
                if (result.Error == ErrorCode.GroupIdNotFound && Hints.Suggest(
                    id, known ??= await new ChangeFacts(context, admin, cancellation).GroupsAsync()) is { } question)
                {
                    changes.Fail(result.Error, $"group {id}: {result.Text}", question, ("group", id));
                }
                else
                {
                    changes.Add(result, $"deleted group {id}", ("group", id));
                }
            }

            context.Finish(changes);
        });
    }

    // A group with members needs no question, because its coordinator rejects the deletion.
    private static async Task<List<Effect>> EffectsAsync(KafkaAdmin admin, string[] ids, CancellationToken cancellation)
    {
        List<Effect> effects = [];
        foreach (GroupListing group in (await admin.Groups.ListAvailableAsync(cancellation: cancellation))
            .Where(group => ids.Contains(group.Id) && group.State is "" or "Empty"))
        {
            var offsets = await new LagCall(admin.Calls, cancellation)
                .OffsetsAsync(group.Id, group.Type == GroupType.Share);
            effects.AddRange(GroupEffects.OfDeletion(group.Id, offsets.Count));
        }

        return effects;
    }
}
