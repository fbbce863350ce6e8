using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Mirror.Sync;

/// <summary>The step of a <c>MirrorSync</c> round that copies the source's ACLs to this cluster.</summary>
internal static class AclSync
{
    public static async Task RunAsync(SyncRound round)
    {
        IReadOnlyList<AclBinding> source = await ReadAsync(round);
        await round.ReadSourceAsync([]);
        MirroredTopics ours = round.Topics;
        ILookup<bool, string> topics = ours.Own.ToLookup(one => one.State.IsFollowing, one => one.Name);
        AclScope scope = new(round.Pattern, topics[true].ToDictionary(one => one), ours.Others(), TakesCluster: false);
        AclPlan plan = AclPlan.Of(
            source, await round.Local.AclsAsync(), round.Notes.Of(MirrorNotes.Acl).Keys, scope, [.. topics[false]]);

        // Store which ACLs are the mirror's before creating them. Otherwise a kill could leave an ACL that the mirror
        // would never remove.
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Acl, plan.Made.ToDictionary(key => key, _ => "made"));

        // Create denials first and delete them last. The changes may need several requests, and nobody may gain access
        // in between.
        await round.Local.CreateAclsAsync(plan.Add.OrderByDescending(IsDenial));
        await round.Local.DeleteAclsAsync(plan.Remove.OrderBy(IsDenial));
    }

    private static async Task<IReadOnlyList<AclBinding>> ReadAsync(SyncRound round)
    {
        try
        {
            return await round.Source.AclsAsync(new AclFilter(), round.Cancellation);
        }
        catch (MirrorException error) when (Refusals.Has(error.Error))
        {
            throw new MirrorException(
                error.Error,
                $"{error.Message}. To switch without them: kraftsharp mirror alter {round.Mirror.Name} --acls false");
        }
    }

    private static bool IsDenial(AclBinding acl) => acl.Permission == AclPermission.Deny;
}
