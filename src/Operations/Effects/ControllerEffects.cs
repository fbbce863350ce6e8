using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of unregistering a controller.</summary>
internal static class ControllerEffects
{
    public static IEnumerable<Effect> OfRemoval(int controller, QuorumDescription quorum)
    {
        if (quorum.Voters.Any(voter => voter.Id == controller))
        {
            yield return Effect.Loss(
                $"Controller {controller} is a voter. Until it registers again, a feature upgrade can set a level "
                + "that it cannot run. Check the id, and remove it from the voters first.");
        }
    }
}
